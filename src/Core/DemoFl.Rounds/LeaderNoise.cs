using System.Buffers.Binary;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>
/// The discrete Gaussian noise that this leader adds to its round sum. Each leader adds the full amount, so the others cannot reduce it by
/// subtracting theirs. Sampled once, because the difference of two samples would leak the noise. Thread-safe until cleared.
/// </summary>
internal sealed class LeaderNoise
{
    /// <summary>Size of the random byte buffer.</summary>
    private const int Ahead = 4096;

    private readonly Lazy<(RingVector Vector, RingVector Lanes)> _noise;

    private LeaderNoise(RoundOrder order, NoiseTerms terms) => _noise = new(() => Draw(order, new DiscreteGaussian(terms.Deviation)));

    /// <summary>The noise for a round; null if the request specifies none.</summary>
    public static LeaderNoise? For(RoundOrder order) => order.Noise is { } terms ? new LeaderNoise(order, terms) : null;

    /// <summary>The noise of the vector.</summary>
    public RingVector Vector => _noise.Value.Vector;

    /// <summary>Its checksum, behind counters of zero.</summary>
    public RingVector Lanes => _noise.Value.Lanes;

    /// <summary>Adds the same noise vector on every call, with its checksum if the round has one.</summary>
    public void AddTo(RingVector sum, RingVector lanes)
    {
        sum.Add(_noise.Value.Vector);
        lanes.Add(_noise.Value.Lanes);
    }

    /// <summary>Erases the noise. It must not be added afterwards.</summary>
    public void Clear()
    {
        if (_noise.IsValueCreated)
        {
            _noise.Value.Vector.Clear();
            _noise.Value.Lanes.Clear();
        }
    }

    private static (RingVector Vector, RingVector Lanes) Draw(RoundOrder order, DiscreteGaussian noise)
    {
        var vector = new RingVector((RingWidth)order.RingBits, order.Length);
        var draws = new RandomDraws(RoundRandomness.Open(), Ahead);
        for (int i = 0; i < order.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(vector.Bytes[(i * sizeof(long))..], noise.Draw(draws));
        }

        var lanes = new RingVector(RingWidth.Bits64, order.SentLaneCount());
        if (order.HasChecksum)
        {
            // Otherwise the server would learn the checksum of the exact sum.
            SumChecksum.Write(vector, lanes);
        }

        return (vector, lanes);
    }
}
