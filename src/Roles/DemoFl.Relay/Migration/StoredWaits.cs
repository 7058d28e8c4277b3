using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>A stored <c>job.json</c> and a consensus log mark a suspended job only by its text.</summary>
internal static class StoredWaits
{
    /// <summary>The stored text of a job that could continue, but gave up its turn. It must not change, and is not shown.</summary>
    public const string Suspended = "suspended while queries run";

    public static bool IsSuspended(JobEntry job) => job.Waiting == Suspended;
}
