namespace DemoFl.Sharing;

/// <summary>Allocates large accumulator arrays.</summary>
internal static class Zeros
{
    /// <summary>
    /// Allocates an array and writes its zeros explicitly. A fresh page that is read before it is written faults twice and interrupts all
    /// processors, which costs more than adding a hundred vectors to it.
    /// </summary>
    public static T[] Of<T>(int length)
        where T : unmanaged
    {
        var zeros = GC.AllocateUninitializedArray<T>(length);
        zeros.AsSpan().Clear();
        return zeros;
    }
}
