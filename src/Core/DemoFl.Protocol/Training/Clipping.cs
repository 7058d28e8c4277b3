namespace DemoFl.Protocol;

/// <summary>How far a round's aggregate deviates from exact federated averaging.</summary>
/// <param name="Values">The number of clipped values, over all parties.</param>
/// <param name="Clip">The round's clip range.</param>
/// <param name="Tensors">Clipped values by tensor, most first.</param>
/// <param name="MaxSamples">C_max, the cap on a party's weight.</param>
/// <param name="ExcessExamples">Examples above the cap, which had no weight; null if they were not counted.</param>
internal sealed record Clipping(
    ulong Values,
    double Clip,
    ValueList<(string Name, ulong Values)> Tensors,
    uint MaxSamples,
    ulong? ExcessExamples
)
{
    /// <summary>Whether compression has clipped too little for a warning; false in an event that reports a new cap.</summary>
    public bool IsHarmless { get; init; }
}
