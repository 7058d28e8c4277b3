using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Wire;

namespace DemoFl.Node.Rounds;

/// <summary>
/// Rotating layout, at the leader that keeps a party's whole vector: puts its pieces together, in order, within the length that the round
/// allows.
/// </summary>
internal sealed class VectorAssembly(RoundOrder spec)
{
    /// <summary>The most bytes of lanes in the first piece. The others follow the words, in pieces of their own.</summary>
    public const int FirstLaneBytes = 2048;

    private readonly long _length = spec.LongByteLength;
    private long _received;
    private int _receivedLanes;

    /// <summary>The words; empty if they are <see cref="Spilled"/>.</summary>
    public RingVector Vector { get; } = new((RingWidth)spec.RingBits, StreamedSum.Serves(spec) ? 0 : spec.Length);

    /// <summary>The words of a large model; otherwise null.</summary>
    public SpilledVector? Spilled { get; } =
        StreamedSum.Serves(spec) ? new(Blob.Allocate(LargeVectors.ValuesFor(spec.LongByteLength))) : null;

    public RingVector Lanes { get; } = new(RingWidth.Bits64, spec.SentLaneCount());

    public bool IsComplete => _received == _length && _receivedLanes == Lanes.ByteLength;

    /// <summary>Takes the next piece, or the first one again: what had not come to its end on a way that broke is begun anew on another.</summary>
    /// <exception cref="WireFormatException">It is neither, or not of this vector; nothing was taken.</exception>
    public void Append(V1.VectorPiece piece)
    {
        long at = piece.Offset == 0 && !IsComplete ? 0 : _received;
        if (piece.ByteLength != (ulong)_length || piece.Offset != (ulong)at || piece.Words.Length > _length - at)
        {
            throw new WireFormatException($"A vector piece at offset {piece.Offset} does not continue a vector at {_received} of {_length} bytes.");
        }

        if (at == 0 || at == _length)
        {
            int lanesAt = at == 0 ? 0 : _receivedLanes;
            int expected = Math.Min(Lanes.ByteLength - lanesAt, at == 0 ? FirstLaneBytes : piece.Lanes.Length);
            if (piece.Lanes.Length != expected)
            {
                throw new WireFormatException($"vector_piece.lanes has {piece.Lanes.Length} bytes, not {expected}.");
            }

            piece.Lanes.Span.CopyTo(Lanes.Bytes[lanesAt..]);
            _receivedLanes = lanesAt + expected;
        }

        if (Spilled is null)
        {
            piece.Words.Span.CopyTo(Vector.Bytes[(int)at..]);
        }
        else
        {
            Spilled.Write(at, piece.Words.Span);
        }

        _received = at + piece.Words.Length;
    }

    /// <summary>Clears the bytes.</summary>
    public void Clear()
    {
        Vector.Clear();
        Spilled?.Clear();
        Lanes.Clear();
    }
}
