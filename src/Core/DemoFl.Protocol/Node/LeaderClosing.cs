using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// A leader's part in closing a round, one attempt after another (DESIGN section 7, steps 5 and 6): reports B_j, checks and signs B, exchanges digests,
/// releases once. It signs one B an attempt, and none once it has released.
/// </summary>
internal sealed class LeaderClosing(RoundOrder spec, LeaderSet leaders, Slot slot, MaskHoldings holdings)
{
    private readonly LeaderExchange<SignedDigest> _digests = new();
    private readonly LeaderExchange<PeerMessage.HoldingsShare> _shares = new();
    private LeaderSet _leaders = leaders;
    private Attempt _attempt;
    private PartySet? _uploaded;
    private PartySet? _intersection;
    private RoundDigest? _signed;
    private ExpectedParties? _expected;
    private bool _signedEarly;
    private bool _byLeaders;
    private bool _reported;
    private bool _isReleaseAsked;
    private NodeId[] _absent = [];
    private LockedSum? _locked;

    public bool HasReleased { get; private set; }

    /// <summary>The sum that the present attempt's digests of all leaders allow to hand out, or null.</summary>
    public NodeEffect.ReleaseSum? Agreed => _reported && _intersection is { } b
        ? new NodeEffect.ReleaseSum(spec, _leaders, slot, _attempt, [.. b.Contributions.Select(c => (c.Party, holdings.NonceOf(c.Party)))])
        {
            Locked = _locked,
        }
        : null;

    private NodeId Self => _leaders.Seats[slot.Index].Holder;

    /// <summary>Locks the sum of the parties that are still expected. Null if this leader has locked or released a sum already.</summary>
    public LockedSum? Lock(bool isFolded)
    {
        if (_locked is not null || HasReleased)
        {
            return null;
        }

        var expected = spec.Participants.Except(_absent).Where(party => holdings.HasMaskOf(party) && (isFolded || party != Self));
        _locked = new LockedSum([.. expected.Select(party => (party, holdings.NonceOf(party)))], isFolded);
        return _locked;
    }

    /// <summary>Releases the locked sum if the request admits no other B, and so is itself the agreement. Otherwise null.</summary>
    public NodeEffect.ReleaseSum? ReleaseImmediately()
    {
        if (spec.Path != ReleasePath.Immediate || _locked?.Parties.Length != spec.Participants.Length)
        {
            return null;
        }

        HasReleased = true;
        return new NodeEffect.ReleaseSum(spec, _leaders, slot, Attempt.First, _locked.Parties) { Locked = _locked };
    }

    public void OnServer(ServerMessage message, List<NodeEffect> effects)
    {
        if (spec.Path == ReleasePath.Immediate)
        {
            return;
        }

        if (message is ServerMessage.PartiesExpected expected && expected.Round == spec.Round)
        {
            _absent = [.. expected.Absent];
        }

        switch (message)
        {
            case ServerMessage.PartiesExpected m when m.Round == spec.Round && _attempt == default:
                _expected = new ExpectedParties(spec.Participants.Except(m.Absent), holdings);
                break;
            case ServerMessage.HoldingsAsked m when m.Round == spec.Round && m.Attempt == _attempt && _signedEarly && !HasReleased:
                effects.Add(new NodeEffect.Tell(new NodeMessage.HoldingsReported(spec.Round, _attempt, HeldOf(m.Uploaded))));
                break;
            case ServerMessage.HoldingsAsked m when m.Round == spec.Round:
                OnHoldingsAsked(m, effects);
                break;
            case ServerMessage.IntersectionProposed m when m.Round == spec.Round && !_byLeaders:
                OnProposed(m.Attempt, m.Intersection, effects);
                break;
            case ServerMessage.ReleaseAsked m when m.Round == spec.Round:
                OnReleaseAsked(m.Attempt, effects);
                break;
        }
    }

    /// <summary>Signs the expected parties as the first attempt once all are held, by the same rules as a proposed B.</summary>
    public void SignEarlyWhenComplete(List<NodeEffect> effects)
    {
        if (_expected?.TryComplete() is not { } expected)
        {
            return;
        }

        // Too few is no reason to refuse: the coordinator aborts the round when the uploads end.
        _expected = null;
        if (expected.Count >= spec.KMin)
        {
            (_uploaded, _attempt, _signedEarly) = (expected, Attempt.First, true);
            OnProposed(_attempt, expected, effects);
        }
    }

    /// <summary>Another leader's B_j.</summary>
    public void OnShare(NodeId leader, PeerMessage.HoldingsShare share, List<NodeEffect> effects)
    {
        if (_shares.TryAdd(leader, share.Attempt, share, _attempt))
        {
            IntersectWhenComplete(effects);
        }
    }

    /// <summary>What this leader wanted to sign is signed.</summary>
    public void OnSigned(SignedDigest own, List<NodeEffect> effects)
    {
        if (own.Digest == _signed)
        {
            _digests.Set(Self, _attempt, own);
            SendToLeaders(new PeerMessage.DigestShare(own), effects);

            // A round with noise closes only when every leader could release after a coordinator's restart.
            if (spec is { LocksSums: true, Noise: null })
            {
                effects.Add(new NodeEffect.Tell(new NodeMessage.DigestSigned(own)));
            }

            ReportWhenComplete(effects);
        }
    }

    /// <summary>What another leader has signed.</summary>
    public void OnDigest(NodeId leader, SignedDigest digest, List<NodeEffect> effects)
    {
        if (_digests.TryAdd(leader, digest.Digest.Attempt, digest, _attempt))
        {
            ReportWhenComplete(effects);
        }
    }

    /// <summary>What was signed in the present attempt counts no more.</summary>
    public void Void()
    {
        _digests.Void(_attempt);
        _shares.Void(_attempt);
        (_uploaded, _intersection, _signed, _reported) = (null, null, null, false);
        (_expected, _signedEarly, _isReleaseAsked) = (null, false, false);
    }

    /// <summary>A slot has a new holder; the next attempt is among these.</summary>
    public void Reorganise(LeaderSet next)
    {
        Void();
        _leaders = next;
    }

    private void OnHoldingsAsked(ServerMessage.HoldingsAsked asked, List<NodeEffect> effects)
    {
        if (HasReleased || asked.Attempt.Number <= _attempt.Number)
        {
            return;
        }

        Void();
        (_uploaded, _attempt, _byLeaders) = (asked.Uploaded, asked.Attempt, asked.ByLeaders);
        var held = HeldOf(asked.Uploaded);
        if (!asked.ByLeaders)
        {
            effects.Add(new NodeEffect.Tell(new NodeMessage.HoldingsReported(spec.Round, asked.Attempt, held)));
            return;
        }

        var own = new PeerMessage.HoldingsShare(spec.Round, asked.Attempt, asked.Uploaded.Digest, held);
        _shares.Set(Self, asked.Attempt, own);
        SendToLeaders(own, effects);
        IntersectWhenComplete(effects);
    }

    private ImmutableArray<NodeId> HeldOf(PartySet uploaded) => [.. uploaded.Contributions.Where(holdings.Holds).Select(c => c.Party)];

    /// <summary>SOFL: B = B_0 and all B_j, found by every leader for itself.</summary>
    private void IntersectWhenComplete(List<NodeEffect> effects)
    {
        if (!_byLeaders || _uploaded is null || _signed is not null || _shares.All(_leaders, _attempt) is not { } shares)
        {
            return;
        }

        if (shares.Any(s => s.Uploaded != _uploaded.Digest))
        {
            LeaderRights.Refuse(spec.Round, "the leaders were told of different sets of uploaded vectors", effects);
            return;
        }

        var common = shares.Select(s => s.Holdings.ToHashSet()).ToArray();
        var b = spec.WholeGroupsOf(new PartySet(_uploaded.Contributions.Where(c => common.All(h => h.Contains(c.Party)))));
        effects.Add(new NodeEffect.Tell(new NodeMessage.HoldingsReported(spec.Round, _attempt, [.. b.Contributions.Select(c => c.Party)])));

        // Too few is nobody's fault: the coordinator sees it in the reports and ends the round.
        if (b.Count >= spec.KMin)
        {
            OnProposed(_attempt, b, effects);
        }
    }

    private void OnProposed(Attempt attempt, PartySet b, List<NodeEffect> effects)
    {
        if (HasReleased || attempt != _attempt || _uploaded is null || _signed is not null)
        {
            return;
        }

        if (LeaderRights.Objection(b, spec, _uploaded, holdings) is { } objection)
        {
            LeaderRights.Refuse(spec.Round, objection, effects);
            return;
        }

        _intersection = b;
        _signed = new RoundDigest(spec.Run, _leaders.Term, spec.Round, _attempt, spec.Digest, _leaders.Digest, b.Digest);
        effects.Add(new NodeEffect.SignDigest(_signed));
    }

    private void ReportWhenComplete(List<NodeEffect> effects)
    {
        if (_signed is null || _reported || _digests.All(_leaders, _attempt) is not { } digests)
        {
            return;
        }

        // Reported in either case: signatures show whose digest is another one. This leader's stays the one that it has signed in this attempt.
        _reported = true;
        effects.Add(new NodeEffect.Tell(new NodeMessage.DigestsReported(spec.Round, _attempt, digests)));
        if (digests.FirstOrDefault(d => d.Digest != _signed) is { } different)
        {
            // Early digests differ whenever a party drops out between two of its announcements.
            _intersection = null;
            if (!_signedEarly)
            {
                string reason = $"the digest of slot {different.Slot} differs from this leader's";
                effects.Add(new NodeEffect.Report(new NodeEvent.Declined(spec.Round, reason)));
            }
        }
        else if (_isReleaseAsked)
        {
            OnReleaseAsked(_attempt, effects);
        }
    }

    private void OnReleaseAsked(Attempt attempt, List<NodeEffect> effects)
    {
        // The request may overtake the other leaders' digests.
        _isReleaseAsked |= spec.LocksSums && attempt == _attempt;
        if (attempt == _attempt && Agreed is { } sum)
        {
            HasReleased = true;
            effects.Add(sum);
        }
    }

    private void SendToLeaders(PeerMessage message, List<NodeEffect> effects)
    {
        foreach (var seat in _leaders.Seats.Where(s => s.Slot != slot))
        {
            effects.Add(new NodeEffect.ToHolder(seat.Slot, message));
        }
    }
}
