using DemoFl.Learning;

namespace DemoFl.Relay;

/// <summary>
/// One committed round for people and files. Loss and accuracy are on the held-out set, NaN without one; the training figures are the
/// sums that the lanes revealed, NaN when parties judged nothing, as in the rounds before training. Bytes are counted at the server, as gRPC messages with their framing.
/// </summary>
public sealed record RoundReport(
    Round Round, int Parties, int Intersection, int Leaders, double Seconds, double Loss, double Accuracy, double TrainingLoss,
    double TrainingAccuracy, double ClippedShare, TrafficCount Traffic,
    TrainingStage Stage = TrainingStage.Training)
{
    /// <summary>What the round was about, where that was not training; null where it was.</summary>
    public string? Subject { get; init; }

    /// <summary>Whether the parties measured a model in this round.</summary>
    internal bool HasPartyFigures => Subject is null && Stage == TrainingStage.Training;

    /// <summary>What the round's subject has to show, or null.</summary>
    public Plot? Plot { get; init; }

    /// <summary>A drawing (SVG) of its, or null.</summary>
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
}
