using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The released <c>job.json</c>, which servers of different releases share, marks a suspended job only by its text.</summary>
internal static class StoredWaits
{
    /// <summary>The stored text of a job that could continue, but gave up its turn. It must not change, and is not shown.</summary>
    public const string Suspended = "suspended while queries run";

    public static bool IsSuspended(JobEntry job) => job.Waiting == Suspended;
}
