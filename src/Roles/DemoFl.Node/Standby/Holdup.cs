using DemoFl.Consent;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Node.Standby;

/// <summary>Keeps a node from joining a job.</summary>
/// <param name="Told">The reason that the server is given. It never quotes data, paths or the policy's values.</param>
/// <param name="Kind">Whether it is a refusal or a wait.</param>
internal sealed record Holdup(string Told, HoldKind Kind = HoldKind.Refused)
{
    public static readonly Holdup Loading = new("it is reading its dataset", HoldKind.Loading) { MayPass = true };

    public static readonly Holdup Paused = new(Wire.NodeReports.PausedReason, HoldKind.Paused);

    public static readonly Holdup Left = new("its owner has left the job");

    public static readonly Holdup Unreadable = new("its dataset cannot be read or does not fit the job; its own output has the details")
    {
        MayPass = true,
    };

    public static readonly Holdup DiskFault = new("it cannot write or read its files, as on a full disk; its own output has the details")
    {
        MayPass = true,
    };

    public static readonly Holdup TooLarge = new(Learning.DropReasons.DatasetTooLarge) { NeedsMemory = true };

    public static readonly Holdup Queued = new("it waits in its cluster's queue", HoldKind.Loading) { IsQueued = true };

    public static readonly Holdup NoCode = new("its owner has not opted in to a job's code for this dataset");

    public static readonly Holdup Unfit = new(
        "its data or trainer does not fit the job's model, as with other columns, tensors or frozen weights; its own output has the details"
    )
    {
        MayPass = true,
    };

    /// <summary>Whether the cause lies in the data or the trainer, so that the node tries again from time to time.</summary>
    public bool MayPass { get; init; }

    /// <summary>Whether the server should end the job instead of waiting for this node.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Whether only less data or more memory helps. Each attempt fills the memory, so the node does not repeat it.</summary>
    public bool NeedsMemory { get; init; }

    /// <summary>Whether the job's code waits for the site's scheduler, which no deadline of the job times.</summary>
    public bool IsQueued { get; private init; }

    /// <summary>Polled until it is true; the node then looks at the job again.</summary>
    public Func<bool>? IsLifted { get; init; }

    /// <summary>The holdup for a failure of the owner's records, which depends on no row; null for any other failure.</summary>
    public static Holdup? OfRecords(Exception failure)
    {
        if (SharedLogs.IsLoss(failure))
        {
            return new Holdup(Learning.DropReasons.LogLost) { MayPass = true };
        }

        return UnreadableDecision.Caused(failure) ? new Holdup(UnreadableDecision.Reason) { MayPass = true } : null;
    }

    /// <param name="node">The node's name.</param>
    /// <param name="reason">The reason for the owner, without a full stop.</param>
    public NodeRefusedException ToException(string node, string reason) =>
        new NodeRefusedException($"{node} does not take part: {reason}.") { Holdup = this, OwnReason = reason };
}
