namespace DemoFl.Coordinator.Vectors;

/// <summary>A vector in one array, which others may have once this has given it up.</summary>
/// <param name="bytes">As long as the vector, whatever is in it: nothing is read before it was written.</param>
internal sealed class MemoryBuffer(byte[] bytes) : IVectorBuffer
{
    private readonly Lock _gate = new();
    private byte[]? _bytes = bytes;

    public int Length { get; } = bytes.Length;

    public int Written { get; private set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            bytes.CopyTo(Present().AsSpan(Written));
            Written += bytes.Length;
        }
    }

    public void Read(Action<int, ReadOnlySpan<byte>> take)
    {
        lock (_gate)
        {
            take(0, Present().AsSpan(0, Written));
        }
    }

    /// <summary>The array, which nobody reads or writes through this any more; null after the first call.</summary>
    public byte[]? GiveUp()
    {
        lock (_gate)
        {
            (byte[]? given, _bytes) = (_bytes, null);
            return given;
        }
    }

    private byte[] Present() => _bytes ?? throw new VectorRefusedException("The round of this vector is over.");
}
