using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>A leader's sum A_j for a large model, computed from the seeds one chunk at a time while it is uploaded.</summary>
internal sealed class StreamedSum(RoundOrder spec, IReadOnlyList<MaskSeed> masks, IReadOnlyList<VectorAssembly> kept) : IDisposable
{
    private readonly byte[] _sum = new byte[LargeVectors.ChunkBytes];
    private readonly byte[] _other = new byte[LargeVectors.ChunkBytes];

    public OutgoingVector Vector => new(spec.LongByteLength, offset => new(HeavyWork.OnThreadOfItsOwn(() => ChunkFrom(offset))));

    /// <summary>Whether a round's sums are streamed. Other tasks add noise to the whole sum, or compute on it.</summary>
    public static bool Serves(RoundOrder order) => order.HasLargeUpdates();

    public RingVector SumLanes()
    {
        var lanes = new RingVector(RingWidth.Bits64, spec.SentLaneCount());
        foreach (var seed in masks)
        {
            Mask.ApplyAt(seed.LanesKey, lanes.Ring, 0, lanes.Bytes, subtract: false);
        }

        foreach (var vector in kept)
        {
            lanes.Add(vector.Lanes);
        }

        return lanes;
    }

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_sum);
        CryptographicOperations.ZeroMemory(_other);
    }

    private ReadOnlyMemory<byte> ChunkFrom(long offset)
    {
        var (ring, start) = ((RingWidth)spec.RingBits, offset - (offset % _sum.Length));
        var sum = _sum.AsMemory(0, (int)Math.Min(_sum.Length, spec.LongByteLength - start));
        sum.Span.Clear();
        foreach (var seed in masks)
        {
            Mask.ApplyAt(seed.VectorKey, ring, start, sum.Span, subtract: false);
        }

        var other = _other.AsSpan(0, sum.Length);
        foreach (var vector in kept)
        {
            vector.Spilled!.Read(start, other);
            RingWords.Add(ring, sum.Span, other);
        }

        return sum[(int)(offset - start)..];
    }
}
