namespace DemoFl.Protocol;

/// <summary>
/// A node in the server-based environment: recommends itself, agrees keys, and is a party and perhaps a leader in each round.
/// Sans-I/O: synchronous, single-threaded, deterministic in its inputs and its entropy.
/// </summary>
internal sealed class NodeMachine(NodeSettings settings, ulong entropy)
{
    /// <summary>Peer messages that overtake the control stream are kept up to this many: a round's opening, or the filling of a lost slot.</summary>
    public const int MaxEarlyMessages = 4 * RoundSpec.MaxParticipants;

    /// <summary>Of these, from one party: what it has to say to a new holder, and then some.</summary>
    public const int MaxEarlyMessagesOfOne = 8;

    private readonly NodeElection _election = new(settings.Self, new SplitMix64(entropy));
    private readonly EarlyMessages _early = new();
    private readonly KeptSum _kept = new(settings.Memory);
    private readonly FixedParties _parties = new(settings);
    private KeyAgreement? _keys;
    private NodeRound? _round;
    private Round _lastRound = settings.Memory.LastRound;
    private bool _hadRoundZero = settings.Memory.HadRoundZero;
    private Term _lastTerm = settings.Memory.LastTerm;
    private Term _highestTerm = settings.Memory.LastTerm;

    /// <summary>What a later connection of this process must know.</summary>
    public NodeMemory Memory => new(_lastRound, _lastTerm, _round?.Agreed ?? _kept.Sum) { HadRoundZero = _hadRoundZero };

    /// <summary>When the host must next send <see cref="NodeInput.Tick"/>.</summary>
    public TimeSpan? NextDeadline => new[] { _election.Deadline, _round?.Deadline }.Min();

    /// <summary>L of the current term, or null.</summary>
    public LeaderSet? Leaders => _keys?.Leaders;

    /// <summary>The slot this node holds, or null.</summary>
    public Slot? OwnSlot => _keys?.OwnSlot;

    /// <summary>Takes one input. Effects are appended in the order they must happen.</summary>
    public void Step(NodeInput input, TimeSpan now, List<NodeEffect> effects)
    {
        switch (input)
        {
            case NodeInput.FromServer m:
                OnServer(m, now, effects);
                break;
            case NodeInput.PeerRecommended m:
                _election.OnRecommended(m.Peer, m.Term, now, effects);
                break;
            case NodeInput.Tick when _election.Deadline <= now:
                _election.Tick(now, effects);
                break;
            case NodeInput.FromParty when EarlyMessages.RoundOf(input) is { } round && IsUnused(round):
                _early.Keep(input);
                break;

            // Others may know that a lost slot is filled anew before this node is told so itself.
            case NodeInput.FromParty or NodeInput.SeedHeld or NodeInput.VectorHeld when _round?.Awaits(input) == true:
                _early.Keep(input);
                break;
            default:
                _keys?.Step(input, effects);
                _round?.Step(input, now, effects);
                break;
        }
    }

    private void OnServer(NodeInput.FromServer input, TimeSpan now, List<NodeEffect> effects)
    {
        switch (input.Message)
        {
            case ServerMessage.Beat m:
                effects.Add(new NodeEffect.Tell(new NodeMessage.BeatAnswered(m.Number)));
                break;
            case ServerMessage.ElectionOpened m when m.Term > _highestTerm:
                OnElection(m, now, effects);
                break;
            case ServerMessage.LeadersAnnounced m when IsNews(m.Leaders):
                OnLeaders(m.Leaders, m.NextRound, effects);
                break;
            case ServerMessage.SlotOffered m when m.Round >= _lastRound:
                OnSlotOffered(m.Round, m.Leaders, effects);
                break;
            case ServerMessage.Replaced m when m.Round >= _lastRound && IsNews(m.Leaders):
                OnReplaced(m, now, effects);
                break;
            case ServerMessage.SitesInvited m:
                _parties.Invite(m);
                break;
            case ServerMessage.RoundOpened m when IsUnused(m.Spec.Round):
                OnRoundOpened(m.Spec, effects);
                break;
            case ServerMessage.RoundCommitted m when m.Round == _round?.Spec.Round:
                effects.Add(new NodeEffect.ObserveTotals(_round.Spec, m));
                EndRound(null, effects);
                break;
            case ServerMessage.RoundAborted m when m.Round == _round?.Spec.Round:
                EndRound(m.Reason, effects);
                break;
            case ServerMessage.ReleaseAsked or ServerMessage.RoundCommitted or ServerMessage.RoundAborted when _kept.Step(input.Message, effects):
                break;
            case ServerMessage.RunFinished m:
                effects.Add(new NodeEffect.Finish(m.Succeeded, m.Reason));
                break;
            case ServerMessage.RunSuspended m:
                effects.Add(new NodeEffect.Report(new NodeEvent.Suspended(m.Reason)));
                effects.Add(new NodeEffect.Rejoin());
                break;
            default:
                _keys?.Step(input, effects);
                _round?.Step(input, now, effects);
                break;
        }
    }

    private void OnElection(ServerMessage.ElectionOpened opened, TimeSpan now, List<NodeEffect> effects)
    {
        _highestTerm = opened.Term;

        // A holder keeps its slot in an election that fills the others.
        bool seated = OwnSlot is not null && opened.Seats < Leaders!.Seats.Length;
        _election.Open(opened, stands: settings.CanLead && !seated && !opened.Barred, now, effects);
    }

    /// <summary>Every round number opens once, in ascending order from 0.</summary>
    private bool IsUnused(Round round) => round > _lastRound || (_lastRound == default && !_hadRoundZero);

    private bool IsNews(LeaderSet leaders) =>
        leaders.Run == settings.Run && leaders.Term >= _highestTerm && leaders.Term > (_keys?.Leaders.Term ?? default);

    private void OnLeaders(LeaderSet leaders, Round nextRound, List<NodeEffect> effects)
    {
        // A round belongs to the leaders it was opened with: nothing of it may go to others, nor count once their keys are gone.
        if (_round is not null)
        {
            EndRound("the leaders changed", effects);
        }

        _election.End();
        _early.Clear();
        Seat(leaders, IsUnused(nextRound) ? nextRound : _lastRound.Next, offered: false, effects);
    }

    private void Seat(LeaderSet leaders, Round firstRound, bool offered, List<NodeEffect> effects)
    {
        // A seat of an earlier life, of this process or of its connection, is not ours: its keys died with it, and so did what it had signed.
        var seat = leaders.SeatOf(settings.Self);
        bool kept = seat is not null && seat.Slot == OwnSlot && Leaders!.Seats.Contains(seat);
        bool ours = seat?.Incarnation == settings.Incarnation && (kept || seat!.Since > settings.Memory.LastTerm);
        (_highestTerm, _lastTerm) = (leaders.Term, leaders.Term);
        _keys = new KeyAgreement(leaders, ours ? seat!.Slot : null, firstRound, _keys);
        _keys.Begin(offered, effects);
    }

    /// <summary>
    /// The node could take the lost slot: it has keys with all others, whose agreement it must be able to judge. Who joined when the round was open
    /// already says at once that it cannot.
    /// </summary>
    private void OnSlotOffered(Round round, LeaderSet next, List<NodeEffect> effects)
    {
        bool open = _round is { Accepted: true, Offered: null } && _round.Spec.Round == round;
        bool willing = open && settings.CanLead && OwnSlot is null && IsNews(next) && _keys is { IsComplete: true };
        if (willing && Leaders!.ReplacedIn(next) is { } slot && next.Seats[slot.Index] is var seat && seat.Holder == settings.Self
            && seat.Incarnation == settings.Incarnation)
        {
            _round!.Offer(next, slot, effects);
        }
        else
        {
            effects.Add(new NodeEffect.Tell(new NodeMessage.LeaderRefused(round, "this node cannot take the slot")));
        }
    }

    private void OnReplaced(ServerMessage.Replaced replaced, TimeSpan now, List<NodeEffect> effects)
    {
        _election.End();
        if (_round is not { Accepted: true } round || round.Spec.Round != replaced.Round)
        {
            OnLeaders(replaced.Leaders, replaced.Round.Next, effects);
            _keys!.Answer([replaced.Offer], effects);
            return;
        }

        if (round.Objection(replaced) is { } objection)
        {
            round.Refuse(objection, effects);
            return;
        }

        var slot = Leaders!.ReplacedIn(replaced.Leaders)!.Value;
        Seat(replaced.Leaders, replaced.Round, offered: round.Offered?.Digest == replaced.Leaders.Digest, effects);
        _keys!.Answer([replaced.Offer], effects);
        round.Reorganise(replaced.Leaders, slot, OwnSlot, now, effects);
        ReplayEarly(effects);
    }

    private void OnRoundOpened(RoundOrder spec, List<NodeEffect> effects)
    {
        if (_round is not null)
        {
            EndRound("superseded by the next round", effects);
        }

        _kept.Forget(committed: false, effects);
        _lastRound = spec.Round;
        _hadRoundZero |= spec.Round == default;
        var leaders = spec.Delivery.HasLeaders ? Leaders : null;
        _round = new NodeRound(spec, leaders, settings, _parties);
        bool participates = spec.Participants.Contains(settings.Self);
        if (ObjectionTo(spec, leaders) is { } objection)
        {
            _round.Decline(objection, participates, leads: OwnSlot is not null, effects);
            return;
        }

        _round.Open(OwnSlot, participates, effects);
        if (_round.Leads)
        {
            ReplayEarly(effects);
        }
    }

    private Decline? ObjectionTo(RoundOrder spec, LeaderSet? leaders)
    {
        if (spec.Run != settings.Run)
        {
            return new Decline(DeclineCause.Refused, "the round belongs to another run");
        }

        if (spec is { Round.Value: 0 } and not RoundSpec { Purpose: RoundPurpose.Calibration })
        {
            return new Decline(DeclineCause.Refused, "round 0 is reserved for calibration");
        }

        if (spec.Delivery.HasLeaders && _keys is not { IsComplete: true })
        {
            return Decline.NoKeysYet;
        }

        if (!spec.Admits(spec.Path, leaders))
        {
            return new Decline(DeclineCause.Refused, "the round does not meet the conditions of its release path");
        }

        return settings.Objection(spec, leaders) is { } reason ? new Decline(DeclineCause.Refused, reason) : null;
    }

    /// <summary>What came too early for this node's slot or round; what is for a later one goes on waiting.</summary>
    private void ReplayEarly(List<NodeEffect> effects)
    {
        foreach (var input in _early.Take(i => EarlyMessages.RoundOf(i) is not { } round || round <= _lastRound))
        {
            _keys?.Step(input, effects);
            _round?.Lead(input, effects);
        }
    }

    private void EndRound(string? abortReason, List<NodeEffect> effects)
    {
        var round = _round!.Spec.Round;
        _round = null;
        effects.Add(new NodeEffect.CloseRound(round, abortReason is null));
        effects.Add(new NodeEffect.Report(new NodeEvent.RoundEnded(round, abortReason)));
    }
}
