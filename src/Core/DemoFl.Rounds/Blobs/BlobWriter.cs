using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>Collects the pieces of a blob. A large capacity is reserved only once the content has proved large.</summary>
internal sealed class BlobWriter(long capacity)
{
    private Memory<float> _memory;
    private long _written;

    /// <summary>Appends a piece; false if it would exceed the capacity.</summary>
    public bool TryWrite(ReadOnlySpan<byte> piece)
    {
        long end = _written + piece.Length;
        if (end > capacity)
        {
            return false;
        }

        if (LargeVectors.ValuesFor(end) > _memory.Length)
        {
            long size = Blob.IsLarge(capacity) && !Blob.IsLarge(4 * end) ? 4 * end : capacity;
            var larger = Blob.Allocate(LargeVectors.ValuesFor(size));
            _memory.CopyTo(larger);
            _memory = larger;
        }

        piece.CopyTo(_memory.BytesAt(_written, piece.Length).Span);
        _written = end;
        return true;
    }

    /// <summary>The bytes written so far.</summary>
    public Blob ToBlob() => new(_memory, _written);
}
