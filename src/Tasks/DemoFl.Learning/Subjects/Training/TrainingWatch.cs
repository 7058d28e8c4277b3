using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>A party's checks on the server's training rounds, for the lifetime of one connection.</summary>
/// <param name="earlier">The previous connection's instance, or null.</param>
internal sealed class TrainingWatch(TrainingWatch? earlier = null)
{
    private readonly StatisticsOrder _statistics = earlier?._statistics ?? new();

    // Reset on reconnection: a round may have committed and changed the clipping bound while this party was offline.
    private readonly ClipWatch _clip = new();

    /// <summary>The run's assignment of parties to groups, if any.</summary>
    internal GroupWatch Groups { get; } = earlier?.Groups ?? new();

    /// <summary>The compression error. It outlasts a connection that ends between two rounds, as when the job is suspended.</summary>
    internal ErrorFeedback Feedback { get; } = earlier?.Feedback is { IsPending: false } settled ? settled : new();

    /// <summary>Returns the round's violation of the public rules, or null.</summary>
    public string? Objection(RoundSpec spec) => _statistics.Objection(spec) ?? Groups.Objection(spec) ?? _clip.Objection(spec);

    /// <summary>Records a committed round.</summary>
    public void Committed(RoundSpec spec, int parties, RoundTotals totals)
    {
        _statistics.Committed(spec.Training.Stage);
        _clip.Observe(spec, parties, totals);
    }
}
