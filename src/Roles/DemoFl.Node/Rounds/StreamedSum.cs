using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>The seeds and the noise for which <see cref="SumTerms"/> stand. The round owns and clears them.</summary>
internal sealed record SumSeeds(MaskSeed[] Added, MaskSeed[] Subtracted, LeaderNoise? Noise = null);

/// <summary>A leader's sum, computed from the seeds one chunk at a time while it is uploaded.</summary>
internal sealed class StreamedSum(RoundOrder spec, SumSeeds seeds, IReadOnlyList<VectorAssembly> kept) : IDisposable
{
    private readonly byte[] _sum = new byte[Math.Min(LargeVectors.ChunkBytes, spec.LongByteLength)];
    private readonly byte[] _other = new byte[kept.Count == 0 ? 0 : LargeVectors.ChunkBytes];

    public OutgoingVector Vector => new(spec.LongByteLength, offset => new(HeavyWork.OnThreadOfItsOwn(() => ChunkFrom(offset))));

    /// <summary>Whether a round's separate sums are streamed. Other tasks add noise to the whole sum, or compute on it.</summary>
    public static bool Serves(RoundOrder order) => order.HasLargeUpdates();

    public RingVector SumLanes()
    {
        var lanes = new RingVector(RingWidth.Bits64, spec.SentLaneCount());
        foreach (var seed in seeds.Added)
        {
            Mask.ApplyAt(seed.LanesKey, lanes.Ring, 0, lanes.Bytes, subtract: false);
        }

        foreach (var seed in seeds.Subtracted)
        {
            Mask.ApplyAt(seed.LanesKey, lanes.Ring, 0, lanes.Bytes, subtract: true);
        }

        if (seeds.Noise is { } noise)
        {
            lanes.Add(noise.Lanes);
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
        var ring = (RingWidth)spec.RingBits;
        long start = offset - (offset % _sum.Length);
        var sum = _sum.AsMemory(0, (int)Math.Min(_sum.Length, spec.LongByteLength - start));
        sum.Span.Clear();
        foreach (var seed in seeds.Added)
        {
            Mask.ApplyAt(seed.VectorKey, ring, start, sum.Span, subtract: false);
        }

        foreach (var seed in seeds.Subtracted)
        {
            Mask.ApplyAt(seed.VectorKey, ring, start, sum.Span, subtract: true);
        }

        if (seeds.Noise is { } noise)
        {
            RingWords.Add(ring, sum.Span, noise.Vector.Bytes.Slice((int)start, sum.Length));
        }

        foreach (var vector in kept)
        {
            var other = _other.AsSpan(0, sum.Length);
            vector.Spilled!.Read(start, other);
            RingWords.Add(ring, sum.Span, other);
        }

        return sum[(int)(offset - start)..];
    }
}
