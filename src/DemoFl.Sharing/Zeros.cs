namespace DemoFl.Sharing;

/// <summary>Long arrays that things are added to.</summary>
public static class Zeros
{
    /// <summary>
    /// So many zeros, written here. The runtime leaves fresh memory to the system, and a page of it that is read before it is written faults twice and interrupts
    /// all processors: that takes longer than to add a hundred vectors to it.
    /// </summary>
    public static T[] Of<T>(int length)
        where T : unmanaged
    {
        var zeros = GC.AllocateUninitializedArray<T>(length);
        zeros.AsSpan().Clear();
        return zeros;
    }
}
