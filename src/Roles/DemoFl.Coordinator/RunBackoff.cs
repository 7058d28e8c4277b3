namespace DemoFl.Coordinator;

/// <summary>The backoff between aborted rounds, for each kind of host.</summary>
internal static class RunBackoff
{
    /// <summary>Nobody restarts a trainer of a local run, so every decline is final.</summary>
    public static readonly BackoffRules Local = new(WaitsForOutages: false) { ExpectsRecovery = false };

    /// <summary>A run without a queue has no deadline for an outage, so the limit on aborts ends it.</summary>
    public static readonly BackoffRules SingleRun = new(WaitsForOutages: false);

    /// <summary>The queue ends an outage at the job's <c>gather-deadline</c>.</summary>
    public static readonly BackoffRules Queued = new(WaitsForOutages: true);
}
