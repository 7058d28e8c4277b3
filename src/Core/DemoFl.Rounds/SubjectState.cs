using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>A task's state after a committed round. Immutable.</summary>
internal class SubjectState
{
    /// <summary>Wraps the content without copying it.</summary>
    /// <param name="content">The broadcast from which parties answer the next round. The bytes must not be modified afterwards.</param>
    public SubjectState(ReadOnlyMemory<byte> content)
        : this(new Blob(content)) { }

    internal SubjectState(Blob content)
    {
        Blob = content;
        Hash = content.Hash;
    }

    /// <summary>The broadcast to all parties, up to 2 GiB.</summary>
    public ReadOnlyMemory<byte> Content => Blob.Bytes;

    /// <summary>The hash of the content.</summary>
    public Hash256 Hash { get; }

    internal Blob Blob { get; }
}

/// <summary>The result of applying a round to a state.</summary>
/// <param name="State">The next state.</param>
/// <param name="Totals">The totals published to all parties; zeros if the task has none.</param>
internal sealed record SubjectStep(SubjectState State, RoundTotals Totals)
{
    /// <summary>A notice to users about the aggregate, or null.</summary>
    public CoordinatorEvent? Notice { get; init; }

    /// <summary>The round's deviation from exact averaging, or null.</summary>
    public Clipping? Clipping { get; init; }

    /// <summary>Findings for the analyst. They may recur in every round, and are reported once for each code and subject.</summary>
    internal IReadOnlyList<Diagnostic> Diagnostics { get; init; } = [];

    /// <summary>The indices of the answers that an aggregation rule has excluded, unless they resemble its result anyway.</summary>
    internal IReadOnlyList<int> Excluded { get; init; } = [];
}

/// <summary>The user-facing report of a state.</summary>
internal sealed record SubjectReport
{
    /// <summary>The model's metrics on held-out examples; NaN if unknown.</summary>
    public Judgement HeldOut { get; init; } = new(double.NaN, double.NaN);

    /// <summary>The metrics that select the run's best state; null if states are not compared.</summary>
    public Judgement? Quality { get; init; }

    /// <summary>A bar chart, or null.</summary>
    public Plot? Plot { get; init; }

    /// <summary>A drawing (SVG), or null.</summary>
    public string? Drawing { get; init; }
}
