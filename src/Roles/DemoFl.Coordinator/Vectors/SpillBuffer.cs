using System.Buffers;

namespace DemoFl.Coordinator.Vectors;

/// <summary>
/// A vector in a run of segments of a spill file. Pieces of a segment's size go straight to the file; what comes in other sizes waits in
/// memory until a segment is full.
/// </summary>
internal sealed class SpillBuffer(SpillFile file, long length) : IVectorBuffer
{
    private readonly long _first = file.Reserve(SegmentsOf(length));
    private byte[]? _partial;

    public int Length => checked((int)length);

    public long LongLength => length;

    public int Written => checked((int)LongWritten);

    public long LongWritten { get; private set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int inSegment = (int)(LongWritten % SpillFile.SegmentBytes);
            int taken = Math.Min(bytes.Length, SpillFile.SegmentBytes - inSegment);
            bool isFull = inSegment + taken == SpillFile.SegmentBytes || LongWritten + taken == length;
            var segment = inSegment == 0 && isFull ? bytes[..taken] : Collected(inSegment, bytes[..taken]);
            if (isFull)
            {
                file.Write(_first + (LongWritten / SpillFile.SegmentBytes), segment);
                _partial = null;
            }

            LongWritten += taken;
            bytes = bytes[taken..];
        }
    }

    public void Read(Action<int, ReadOnlySpan<byte>> take) => ReadChunks((offset, bytes) => take(checked((int)offset), bytes));

    public void ReadChunks(Action<long, ReadOnlySpan<byte>> take)
    {
        byte[] rented = ArrayPool<byte>.Shared.Rent(SpillFile.SegmentBytes);
        try
        {
            for (long at = 0; at < length; at += SpillFile.SegmentBytes)
            {
                var segment = rented.AsSpan(0, (int)Math.Min(SpillFile.SegmentBytes, length - at));
                file.Read(_first + (at / SpillFile.SegmentBytes), segment);
                take(at, segment);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    private static int SegmentsOf(long length) => (int)((length + SpillFile.SegmentBytes - 1) / SpillFile.SegmentBytes);

    private ReadOnlySpan<byte> Collected(int inSegment, ReadOnlySpan<byte> bytes)
    {
        _partial ??= new byte[SpillFile.SegmentBytes];
        bytes.CopyTo(_partial.AsSpan(inSegment));
        return _partial.AsSpan(0, inSegment + bytes.Length);
    }
}
