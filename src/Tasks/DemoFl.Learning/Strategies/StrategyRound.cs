using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>A strategy's view of one round: the aggregate, and the state and selection weights for the next round.</summary>
internal sealed class StrategyRound
{
    /// <summary>Maximum size of <see cref="Memory"/> in bytes.</summary>
    public const int MaxMemory = 1 << 30;

    /// <summary>The reason that nodes get for a strategy's error, whose own text may contain data.</summary>
    internal const string Failed = "the strategy failed; the run's warnings have its error";

    /// <summary>1 for the first training round, as a trainer counts. Evaluations and repeated rounds do not count.</summary>
    public required int Number { get; init; }

    /// <summary>The names of the run's parties; null if the host knows none.</summary>
    public IPartyNames? Names { get; init; }

    /// <summary>The selected parties. The strategy does not learn which of them contributed to the mean.</summary>
    public required IReadOnlyList<NodeId> Asked { get; init; }

    /// <summary>The number of parties that contributed to the mean.</summary>
    public required int Parties { get; init; }

    /// <summary>The mean update, weighted by example counts: d values. The <see cref="RoundSums"/> are plain sums in it.</summary>
    public required ReadOnlyMemory<float> Mean { get; init; }

    /// <summary>Total example count, and the model's metrics before and during local training.</summary>
    public required RoundTotals Totals { get; init; }

    /// <summary>
    /// Relative selection weights for the next round, carried over from the previous one. A node with 2 is twice as likely to be sampled;
    /// one with 0 is selected only if there are too few others. Unlisted nodes have weight 1.
    /// </summary>
    public required IDictionary<NodeId, double> Weights { get; init; }

    /// <summary>Whether the strategy gives its <see cref="Weights"/> by name, and so expects them by name in the next round.</summary>
    public bool WeighsByName { get; set; }

    /// <summary>
    /// State for the next round. It is stored with the model and survives restarts. At most <see cref="MaxMemory"/> bytes.
    /// </summary>
    public byte[] Memory { get; set; } = [];
}
