using DemoFl.Coordinator.Vectors;

namespace DemoFl.Coordinator.Rounds;

/// <summary>A round's accumulated uploads: one sum in the ring, or the individual answers if they are float32.</summary>
internal abstract class Aggregate
{
    /// <summary>Aggregates the uploads of the parties in B. In rotating mode there are none at this point.</summary>
    public static Aggregate OfUploads(RoundOrder order, IReadOnlyList<ReceivedVector> uploads) =>
        order.IsInRing ? new RingAggregate(order).Plus(uploads) : new OpenAnswers(uploads);

    /// <summary>Adds the leaders' sums.</summary>
    public abstract Aggregate Plus(IReadOnlyList<ReceivedVector> vectors);

    /// <summary>The result to pass to the task, with the number of contributing parties.</summary>
    public abstract RoundSum Over(int parties);

    private sealed class OpenAnswers(IReadOnlyList<ReceivedVector> uploads) : Aggregate
    {
        public override Aggregate Plus(IReadOnlyList<ReceivedVector> vectors) =>
            vectors.Count == 0 ? this : throw new InvalidOperationException("The plain layout has no leaders' sums.");

        public override RoundSum Over(int parties) => new(parties, null, null, uploads);
    }
}
