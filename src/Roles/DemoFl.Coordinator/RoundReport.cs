using DemoFl.Learning;

namespace DemoFl.Relay;

/// <summary>
/// The report of a committed round. Loss and accuracy are on the held-out set, and NaN without one. The training metrics are aggregated
/// over the parties, and NaN if they measured none. Bytes are counted at the server, as gRPC messages with their framing.
/// </summary>
internal sealed record RoundReport(
    Round Round, int Parties, int Intersection, int Leaders, double Seconds, double Loss, double Accuracy, double TrainingLoss,
    double TrainingAccuracy, double ClippedShare, TrafficCount Traffic,
    TrainingStage Stage = TrainingStage.Training)
{
    /// <summary>The round's task; null for training.</summary>
    public string? Subject { get; init; }

    /// <summary>Whether the parties measured a model in this round.</summary>
    internal bool HasPartyFigures => Subject is null && Stage == TrainingStage.Training;

    /// <summary>The task's bar chart, or null.</summary>
    public Plot? Plot { get; init; }

    /// <summary>The task's drawing as SVG, or null.</summary>
    public string? Drawing { get; init; }

    /// <summary>Whether the parties' figures are of the model as they received it, on their validation data.</summary>
    public bool IsValidation { get; init; }

    /// <summary>Whether the parties' figures are of the model as they received it, on their training data.</summary>
    internal bool IsAsReceived { get; init; }

    /// <summary>The job's named metrics, measured like the training loss.</summary>
    public ValueList<MetricSum> Metrics { get; init; }

    /// <summary>Whether the round was averaged exactly; null if it averaged no updates.</summary>
    public bool? IsExact { get; init; }

    /// <summary>The round's deviation from exact averaging, or null.</summary>
    public Clipping? Clipping { get; init; }

    /// <summary>Rounds that overflowed before this one. Their traffic, and a calibration's, is included.</summary>
    public int Repeats { get; init; }

    /// <summary>The task's progress after this round; null if it counts protocol rounds.</summary>
    public TaskProgress? Progress { get; init; }

    /// <summary>The job's guarantee with the nodes that were present when this round opened; null for a resumed closing.</summary>
    internal Learning.JobGuarantee? Guarantee { get; init; }

    /// <summary>A model's sites up to this round, or null.</summary>
    internal Coordinator.Reports.ModelSites? Sites { get; init; }

    /// <summary>The names of the parties in the sum, in a job that samples its parties; otherwise null.</summary>
    internal string[]? Sampled { get; init; }
}
