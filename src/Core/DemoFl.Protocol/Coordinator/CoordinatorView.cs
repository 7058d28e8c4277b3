namespace DemoFl.Protocol;

/// <summary>
/// A read-only, live view of the coordinator's state machine for web pages, the audit log and tests. The host must exclude readers during a
/// step.
/// </summary>
internal sealed class CoordinatorView
{
    private readonly Membership _members;
    private readonly LeaderTerm _leaders;
    private readonly RoundCourse _round;
    private readonly Heartbeats _heartbeats;

    internal CoordinatorView(Membership members, LeaderTerm leaders, RoundCourse round, Heartbeats heartbeats)
    {
        _members = members;
        _leaders = leaders;
        _round = round;
        _heartbeats = heartbeats;
    }

    /// <summary>The open round, or null between two.</summary>
    public RoundStanding? Round => _round.Standing;

    /// <summary>The status of a node, connected or not.</summary>
    public NodeStanding Of(NodeId node)
    {
        var seat = _leaders.SeatNow(node, _members);
        var (part, cause, why) = _round.PartOf(node);
        return new NodeStanding(
            _members.IsKeyed(node),
            seat?.Slot,
            part,
            why,
            seat is not null && _round.Awaits(seat),
            seat is not null && _heartbeats.IsSilent(seat)
        )
        {
            Cause = cause,
        };
    }
}

/// <summary>Progress of the open round.</summary>
/// <param name="In">Parties whose vectors are complete.</param>
/// <param name="Resealed">Parties that have resealed to a new leader.</param>
/// <param name="HalfIn">Time until half of the parties had uploaded; null until then.</param>
internal sealed record RoundStanding(int In, int Resealed, TimeSpan? HalfIn);

/// <summary>A node's status at the coordinator.</summary>
/// <param name="Keyed">It has keys with every leader of the term.</param>
/// <param name="Slot">The slot it holds, or null.</param>
/// <param name="Part">Its state in the open round.</param>
/// <param name="Why">The reason it is excluded from the round.</param>
/// <param name="Awaited">Whether the round awaits a message from it as a leader.</param>
/// <param name="Silent">Whether it is a leader that misses heartbeats or that parties report as unresponsive.</param>
internal sealed record NodeStanding(bool Keyed, Slot? Slot, NodePart Part, string? Why, bool Awaited, bool Silent)
{
    /// <summary>The category of <see cref="Why"/>; null if the node is not excluded.</summary>
    public OutCause? Cause { get; init; }
}

/// <summary>A node's state in a round.</summary>
internal enum NodePart
{
    /// <summary>Not selected.</summary>
    Idle,

    /// <summary>Trains or uploads.</summary>
    Training,

    /// <summary>Its vector is complete.</summary>
    In,

    /// <summary>It is not in the round's sum.</summary>
    Out,
}

/// <summary>The reason a selected node is not in the round's sum.</summary>
internal enum OutCause
{
    /// <summary>It declined and gave its own reason.</summary>
    Declined,

    /// <summary>Its connection ended before its vector was complete.</summary>
    Left,

    /// <summary>It rejoined and has no state for the round.</summary>
    Returned,

    /// <summary>Its vector was not complete at the upload deadline.</summary>
    Late,

    /// <summary>Its vector is complete, but not every leader held its masks.</summary>
    Unheld,

    /// <summary>It was connected, but had not agreed on keys with the leaders when the round opened.</summary>
    Unkeyed,

    /// <summary>It could have taken part, but another party of its group did not.</summary>
    GroupIncomplete,
}
