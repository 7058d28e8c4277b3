namespace DemoFl.Relay.Jobs;

/// <summary>One reason for which a job makes no progress.</summary>
/// <param name="Site">The node's name; empty if the cause is not at a known node.</param>
/// <param name="Cause">One of the constants, for the metrics.</param>
/// <param name="Reason">The cause in words.</param>
internal sealed record JobWait(string Site, string Cause, string Reason)
{
    public const string Offline = "offline";
    public const string NotJoined = "not_joined";
    public const string Refused = "refused";
    public const string Approval = "approval";
    public const string Loading = "loading";
    public const string Paused = "paused";
    public const string Queued = "queued";
    public const string Roster = "roster";
    public const string Trainer = "trainer";
    public const string NodeDisk = "node_disk";
    public const string ServerDisk = "server_disk";

    /// <summary>Bounds the number of time series.</summary>
    public const int MaxPerJob = 100;

    /// <summary>Whether only the job's run can tell that the reason is gone, so that it stands until the job's next turn.</summary>
    public bool IsFromRun { get; init; }

    /// <summary>Whether the site says that it will not join.</summary>
    public bool IsFinal { get; init; }
}
