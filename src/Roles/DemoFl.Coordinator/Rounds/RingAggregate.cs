using DemoFl.Coordinator.Vectors;
using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Rounds;

/// <summary>
/// The ring sum and aggregated counters in masked or rotating mode. Both stay masked until the last leader's sum is added.
/// </summary>
internal sealed class RingAggregate : Aggregate
{
    public RingAggregate(RoundOrder spec)
    {
        LargeVectors.Reclaim(spec.Length);
        (Vector, Lanes) = (new((RingWidth)spec.RingBits, spec.Length), new(RingWidth.Bits64, spec.SentLaneCount()));
    }

    internal RingAggregate(RingVector vector, RingVector lanes) => (Vector, Lanes) = (vector, lanes);

    public RingVector Vector { get; }

    public RingVector Lanes { get; }

    public override Aggregate Plus(IReadOnlyList<ReceivedVector> vectors)
    {
        foreach (var vector in vectors)
        {
            vector.ReadChunks(Vector.AddChunk);
            Lanes.AddAt(0, vector.Lanes);
            if (vector.Key is { } key)
            {
                Mask.Subtract(key, Vector, Lanes);
            }
        }

        return this;
    }

    /// <summary>Subtracts a previously added vector.</summary>
    public void Minus(ReceivedVector vector)
    {
        vector.ReadChunks(Vector.SubtractChunk);
        Lanes.SubtractAt(0, vector.Lanes);
        if (vector.Key is { } key)
        {
            Mask.Add(key, Vector, Lanes);
        }
    }

    public override RoundSum Over(int parties) => new(parties, Vector, Lanes, []);
}
