namespace DemoFl.Relay.Cluster;

/// <summary>An event for the operator of a cluster server, raised on followers as well as on the coordinator.</summary>
internal abstract record ClusterEvent
{
    private ClusterEvent() { }

    /// <summary>The coordinator changed, possibly to this server.</summary>
    public sealed record Follows(string Coordinator, bool IsSelf) : ClusterEvent;

    /// <summary>A round is committed here and on a majority.</summary>
    public sealed record RoundAgreed(Round Round, int Parties) : ClusterEvent;

    /// <summary>The committed voters are now these servers.</summary>
    internal sealed record Members(IReadOnlyList<string> Servers) : ClusterEvent;

    /// <summary>This server is no longer a member, and stops.</summary>
    internal sealed record Removed : ClusterEvent;

    /// <summary>The set of reachable servers changed; carries their names.</summary>
    public sealed record Reaches(IReadOnlyList<string> Servers) : ClusterEvent;

    /// <summary>
    /// This server started with an empty folder and may neither vote nor coordinate yet. It waits for all other servers if nothing was ever
    /// committed, and otherwise for a majority to admit it.
    /// </summary>
    public sealed record WaitsToCount : ClusterEvent;

    /// <summary>This server, which started with an empty folder, is now a voter and may coordinate.</summary>
    public sealed record Counts : ClusterEvent;

    /// <summary>The folder has less than this member once acknowledged. It is no voter until <see cref="Counts"/>.</summary>
    /// <param name="Witness">The name of the peer that remembers more.</param>
    /// <param name="Stored">The last log index in the folder.</param>
    /// <param name="Acknowledged">The last log index that the peer remembers.</param>
    public sealed record RolledBack(string Witness, long Stored, long Acknowledged) : ClusterEvent;
}

/// <summary>
/// Observes a cluster server's events and, while it coordinates, the run's. Calls may come from several threads; they must return quickly
/// and not throw.
/// </summary>
internal interface IClusterObserver : IRunObserver
{
    /// <summary>Handles a cluster event.</summary>
    void On(ClusterEvent happened);
}
