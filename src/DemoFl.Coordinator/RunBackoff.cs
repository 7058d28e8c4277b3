using DemoFl.Coordinator.Compatibility;
using DemoFl.Learning;

namespace DemoFl.Coordinator;

/// <summary>The backoff between aborted rounds, for each kind of host.</summary>
internal static class RunBackoff
{
    /// <summary>Nobody restarts a trainer of a local run, so every decline is final.</summary>
    public static readonly BackoffRules Local = new(_ => DeclineKind.Refusal, WaitsForOutages: false);

    /// <summary>A run without a queue has no deadline for an outage, so the limit on aborts ends it.</summary>
    public static readonly BackoffRules SingleRun = new(KindOf, WaitsForOutages: false);

    /// <summary>The queue ends an outage at the job's <c>gather-deadline</c>.</summary>
    public static readonly BackoffRules Queued = new(KindOf, WaitsForOutages: true);

    /// <summary>Whether a party's reason is its owner's refusal, and neither a fault nor a missed deadline.</summary>
    public static bool IsRefusal(string reason) =>
        KindOf(reason) == DeclineKind.Refusal && Reports.DroppedRow.OfRefusal(reason).Cause == Reports.DroppedRow.Refused;

    private static DeclineKind KindOf(string reason) =>
        Release3Reasons.Translate(reason) switch
        {
            DropReasons.Unreachable => DeclineKind.Outage,
            DropReasons.TrainerFailed => DeclineKind.Failure,
            _ => DropReasons.IsDiskFault(reason) ? DeclineKind.Outage : DeclineKind.Refusal,
        };
}
