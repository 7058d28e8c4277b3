using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// A speculative first attempt to close a round (DESIGN section 7): leaders agree on the expected parties while the vectors travel. It
/// counts only if exactly those parties upload. A failure blames nobody, because any dropout causes one.
/// </summary>
internal sealed class EarlyAttempt(RoundOrder spec, LeaderSet leaders)
{
    private ImmutableArray<NodeId> _absent = [];
    private bool _isVoid;

    public LeaderReports Reports { get; } = new(leaders);

    /// <summary>Tells the leaders which parties to expect.</summary>
    public void Invite(List<CoordinatorEffect> effects)
    {
        var message = new ServerMessage.PartiesExpected(spec.Round, _absent);
        effects.AddRange(leaders.Seats.Select(seat => new CoordinatorEffect.Send(seat.Holder, message)));
    }

    /// <summary>Stops the leaders from waiting for a party that has declined or left, and for the rest of its group.</summary>
    public void Exclude(NodeId party, List<CoordinatorEffect> effects)
    {
        NodeId[] excluded = spec.HasGroups ? spec.GroupOf(party) : [party];
        if (!_isVoid && !_absent.Contains(party) && _absent.Length + excluded.Length <= ServerMessage.PartiesExpected.MaxAbsent)
        {
            _absent = [.. _absent, .. excluded];
            Invite(effects);
        }
    }

    /// <summary>Abandons the attempt: a replacement voids the leaders' signatures.</summary>
    public void Void() => _isVoid = true;

    /// <summary>Abandons the attempt as soon as a leader rejoins: its new connection has no invitation.</summary>
    public void Watch(CoordinatorInput input) => _isVoid |= input is CoordinatorInput.NodeArrived m && leaders.SeatOf(m.Node) is not null;

    /// <summary>Records a leader's report. Returns false for any other input.</summary>
    public bool Take(CoordinatorInput input)
    {
        switch (input)
        {
            case CoordinatorInput.NodeSaid { Message: NodeMessage.DigestsReported m } said when IsOwn(m.Round, m.Attempt):
                Reports.AddDigests(said.Node, m.Digests);
                return true;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.DigestSigned { Signed: var own } } said
                when IsOwn(own.Digest.Round, own.Digest.Attempt):
                Reports.AddOwnDigest(said.Node, own);
                return true;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.HoldingsReported m } said when IsOwn(m.Round, m.Attempt):
                Reports.AddHoldings(said.Node, m.Holdings);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Whether all leaders have signed B_0, or may still do so.</summary>
    public bool CanClose(PartySet uploaded)
    {
        var digest = new RoundDigest(spec.Run, leaders.Term, spec.Round, Attempt.First, spec.Digest, leaders.Digest, uploaded.Digest);
        if (_isVoid || uploaded.Count + _absent.Length != spec.Participants.Length)
        {
            return false;
        }

        bool areAllExpectedAndHeld = uploaded.Contributions.All(c => !_absent.Contains(c.Party) && Reports.IsHeldByAll(c));
        return areAllExpectedAndHeld && Reports.Disagreement(digest) is null;
    }

    private bool IsOwn(Round round, Attempt attempt) => round == spec.Round && attempt == Attempt.First;
}
