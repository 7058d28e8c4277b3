using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>Presents an aggregation rule's result as a single party's answer.</summary>
/// <param name="outcome">The result in units of <see cref="OpenUpdate.Unit"/>.</param>
/// <param name="counted">The counters of the included updates.</param>
/// <param name="most">The cap on the example count, C_max.</param>
internal sealed class AggregatedStep(RuleOutcome outcome, IReadOnlyList<Lanes> counted, uint most) : IOpenAnswer
{
    private readonly RingVector _lanes = new Lanes(
        Math.Min(most, Sum(counted, l => l.SampleCount)),
        0,
        counted.Sum(l => l.LossSum),
        Sum(counted, l => l.Correct),
        Sum(counted, l => l.Evaluated)
    ).ToVector();

    public ReadOnlySpan<byte> Lanes => _lanes.Bytes;

    public void Read(Action<int, ReadOnlySpan<byte>> take) => ReadChunks((offset, bytes) => take(checked((int)offset), bytes));

    public void ReadChunks(Action<long, ReadOnlySpan<byte>> take)
    {
        double step = OpenUpdate.Unit / outcome.Count;
        float[] values = Array.ConvertAll(outcome.Sum, sum => (float)(sum * step));
        new RingVector(RingWidth.Bits32, values.Length, values).Read(take);
    }

    // Saturate, because a Byzantine party may report any value that a counter can hold.
    private static ulong Sum(IReadOnlyList<Lanes> lanes, Func<Lanes, ulong> of) =>
        (ulong)Math.Min(Sharing.Lanes.MaxMagnitude, lanes.Sum(l => (long)of(l)));
}
