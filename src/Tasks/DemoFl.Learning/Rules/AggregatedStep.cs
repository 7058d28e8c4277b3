using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>Presents an aggregation rule's result as a single party's answer.</summary>
/// <param name="outcome">The result in units of <see cref="OpenUpdate.Unit"/>.</param>
/// <param name="counted">The counters of the included updates.</param>
/// <param name="most">The cap on the example count, C_max.</param>
internal sealed class AggregatedStep(RuleOutcome outcome, IReadOnlyList<Lanes> counted, uint most) : IOpenAnswer
{
    private readonly RingVector _lanes = Totals(counted, most).ToVector();

    public ReadOnlySpan<byte> Lanes => _lanes.Bytes;

    /// <inheritdoc cref="TrainingLanes.UnheardValidators"/>
    public long UnheardValidators { get; init; }

    public void Read(Action<int, ReadOnlySpan<byte>> take)
    {
        ReadChunks(TakeChunk);

        void TakeChunk(long offset, ReadOnlySpan<byte> bytes) => take(checked((int)offset), bytes);
    }

    public void ReadChunks(Action<long, ReadOnlySpan<byte>> take)
    {
        double step = OpenUpdate.Unit / outcome.Count;
        float[] values = Array.ConvertAll(outcome.Sum, sum => (float)(sum * step));
        new RingVector(RingWidth.Bits32, values.Length, values).Read(take);
    }

    private static Lanes Totals(IReadOnlyList<Lanes> counted, uint most)
    {
        ulong examples = Math.Min(most, Sum(counted, lanes => lanes.SampleCount));
        var loss = counted.Sum(lanes => lanes.LossSum);
        ulong correct = Sum(counted, lanes => lanes.Correct);
        ulong evaluated = Sum(counted, lanes => lanes.Evaluated);
        return new Lanes(examples, 0, loss, correct, evaluated);
    }

    // Saturate, because a Byzantine party may report any value that a counter can hold.
    private static ulong Sum(IReadOnlyList<Lanes> lanes, Func<Lanes, ulong> of) =>
        (ulong)Math.Min(Sharing.Lanes.MaxMagnitude, lanes.Sum(l => (long)of(l)));
}
