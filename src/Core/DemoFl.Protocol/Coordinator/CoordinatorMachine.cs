namespace DemoFl.Protocol;

/// <summary>
/// The coordinator of the server-based environment (DESIGN section 7): gathers nodes, has them elect leaders and agree keys, and
/// runs rounds until enough are committed. Sans-I/O: synchronous, single-threaded, deterministic in its inputs. Watches the leaders, has a lost one's
/// slot filled anew in the middle of a round, and hands slots on between rounds.
/// </summary>
internal sealed class CoordinatorMachine
{
    /// <summary>The Python package recognises this reason, so it must not change.</summary>
    private const string StoppedOnRequest = "stopped on request";

    private readonly CoordinatorRules _rules;
    private readonly SplitMix64 _leaderDraw;
    private readonly Membership _members = new();
    private readonly Candidacy _candidacy;
    private readonly Gathering _gathering;
    private readonly ExpectedSites _expected;
    private readonly LeaderTerm _leaders;
    private readonly Tenure _tenure;
    private readonly RoundCourse _round;
    private readonly Heartbeats _heartbeats;
    private readonly RunParties _parties;
    private readonly RunState _run;
    private readonly PartyReadiness _readiness;
    private readonly OrderlyStop _stop;
    private readonly RoundPace _pace;
    private CoordinatorPhase _phase = CoordinatorPhase.Gathering;
    private TermOpening? _opening;
    private UnfinishedRound? _unfinished;
    private bool _hold;

    /// <summary>
    /// Continues from <paramref name="progress"/>. <paramref name="entropy"/> seeds the draw of appointed leaders and should come
    /// from the operating system; participants are drawn from the job's own seed.
    /// </summary>
    public CoordinatorMachine(CoordinatorRules rules, CoordinatorProgress progress, ulong entropy)
    {
        _rules = rules;
        _leaderDraw = new SplitMix64(entropy);
        _candidacy = new Candidacy(rules, _members);
        _expected = new ExpectedSites(_members);
        bool keepsRecord = rules.OnPartyLost is not null || rules.SettleAfter is not null;
        _parties = new RunParties(rules, _members, _expected, keepsRecord ? progress.Parties : null);
        _gathering = new Gathering(
            rules, _members, _candidacy, _parties, _expected,
            isOver: progress.LastTerm > default(Term) || progress.LastRound > default(Round));
        _leaders = new LeaderTerm(rules, _candidacy, progress.LastTerm);
        _tenure = new Tenure(rules, _leaders, _candidacy);
        var refusals = new LastingRefusals(rules, _members, party => _candidacy.Objects(party, _leaders.Seated));
        _round = new RoundCourse(rules, _leaders, _members, _parties, refusals, _leaderDraw);
        _heartbeats = new Heartbeats(rules.Care);
        _run = new RunState(rules, progress, _parties);
        _candidacy.Expect(_run.NextQuestion);
        _readiness = new PartyReadiness(rules, _members, _candidacy, _leaders, _parties, _run);
        _stop = new OrderlyStop(_round);
        _pace = new RoundPace(rules, _members, isResumed: progress.LastTerm > default(Term) || progress.LastRound > default(Round));
        View = new CoordinatorView(_members, _leaders, _round, _heartbeats);
        if (_run.Outcome is null && progress.Unfinished is not null)
        {
            (_unfinished, _phase) = (progress.Unfinished, CoordinatorPhase.InRound);
        }
    }

    /// <summary>Where the machine stands.</summary>
    public CoordinatorPhase Phase => _opening?.Phase ?? _phase;

    /// <summary>The highest term opened.</summary>
    public Term Term => _leaders.Term;

    /// <summary>L, when seated.</summary>
    public LeaderSet? Leaders => _leaders.Seated;

    /// <summary>Whether another node could take the slot of any one leader now.</summary>
    public bool HasStandby => _leaders.Seated?.Seats.All(seat => _leaders.CanReplace(seat, _members)) == true;

    /// <summary>The highest round opened.</summary>
    public Round Round => _run.LastRound;

    /// <summary>Rounds committed so far, over all restarts.</summary>
    public int CommittedRounds => _run.CommittedRounds;

    /// <summary>The reason to reject the nodes that cannot compute gradients, while L-BFGS is under way; otherwise null.</summary>
    public string? SgdOnlyObjection =>
        _run.RequiresGradients
            ? "the run has begun with solver lbfgs, which needs the built-in trainer; use that, or have a new run started with solver sgd"
            : null;

    /// <summary>For those who look on.</summary>
    public CoordinatorView View { get; }

    /// <summary>Nodes present, and those of them with keys.</summary>
    public (int Present, int Keyed) Nodes => (_members.Count, _members.KeyedCount);

    /// <summary>When the host must next send <see cref="CoordinatorInput.Tick"/>, on the clock of <c>now</c>.</summary>
    public TimeSpan? NextDeadline
    {
        get
        {
            if (Phase == CoordinatorPhase.Finished)
            {
                return null;
            }

            // A resumed run may have work before any node arrives: a round to take up, an end to announce, or a wait to start timing.
            bool hasWorkWhileGathering = Phase == CoordinatorPhase.Gathering && (_run.Outcome is not null || _run.NeedsDeadline);
            if (_unfinished is not null || hasWorkWhileGathering)
            {
                return TimeSpan.Zero;
            }

            return Deadlines().Min();
        }
    }

    /// <summary>Whether the run has nothing to ask until the host poses a question.</summary>
    internal bool AwaitsQuestion => _run.AwaitsQuestion && !_round.IsOpen && Phase != CoordinatorPhase.Finished;

    private bool AwaitsParties => Phase == CoordinatorPhase.Awaiting && !_readiness.IsObstructed;

    /// <summary>Takes one input. <paramref name="now"/> is monotonic. Effects are appended in the order they must happen.</summary>
    public void Step(CoordinatorInput input, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (Phase == CoordinatorPhase.Finished)
        {
            return;
        }

        _gathering.Wait(now);
        _expected.Step(input, now);
        _run.Backoff.Step(input, now);
        _run.Outages.Step(input);
        if (_unfinished is { } unfinished)
        {
            _unfinished = null;
            _round.TakeUp(unfinished, now, effects);
        }

        switch (input)
        {
            case CoordinatorInput.NodeArrived m:
                _pace.Lose(m.Node, now);
                _pace.Hear(m.TrainingTime);
                OnArrived(m, effects);
                break;
            case CoordinatorInput.NodeDeparted m when !_members.Depart(m.Node, m.Incarnation, m.Connection):
                return;
            case CoordinatorInput.NodeDeparted m:
                _leaders.OnDeparture(m.Node);
                _pace.Lose(m.Node, now);
                break;
            case CoordinatorInput.NodeSaid m when _members.Find(m.Node) is null:
                return;
            case CoordinatorInput.NodeSaid m:
                OnSaid(m.Node, m.Message, now, effects);
                break;
            case CoordinatorInput.Tick:
                foreach (var (seat, reason) in _heartbeats.Advance(now, effects))
                {
                    _leaders.LoseSilent(seat.Holder, reason);
                }

                break;
            case CoordinatorInput.StopRequested m:
                _stop.Ask(m.Patience, now);
                _stop.Reason = m.Reason;
                break;
            case CoordinatorInput.SitesAway m:
                _parties.OnSitesAway(m.Names);
                break;
            case CoordinatorInput.SitesDeciding m:
                _parties.Deciding = m.Names;
                break;
            case CoordinatorInput.SiteQueued m:
                _run.HasQueuedSite = m.IsQueued;
                break;
            case CoordinatorInput.HoldRequested m:
                _hold = m.Hold;
                break;
            case CoordinatorInput.QuestionPosed { Next: NextStep.End end } when AwaitsQuestion:
                Finish(end, effects);
                return;
            case CoordinatorInput.QuestionPosed m when AwaitsQuestion:
                _run.GoOnWith(m.Next);
                break;
            case CoordinatorInput.QuestionWithdrawn when _run.WithoutQuestion is { } idle && !_round.DiskAtWork:
                _run.GoOnWith(idle);
                _round.Abort("the call was cancelled");
                break;
        }

        _round.Step(input, now, effects);
        Advance(input, now, effects);
        _readiness.WatchKeys(AwaitsParties, now);
        _pace.Remind(_round, now, effects);
        _heartbeats.Watch(_leaders.Held, now);
    }

    /// <summary>Describes the wait for nodes, for the host to show. It changes no state.</summary>
    internal CoordinatorWait WaitAt(TimeSpan now)
    {
        CoordinatorEvent? lack = Phase switch
        {
            CoordinatorPhase.Gathering when _run.Missing(_readiness.IsAvailable) is [_, ..] away =>
                new CoordinatorEvent.WaitingForParties(away),
            CoordinatorPhase.Gathering => _gathering.Lack,
            CoordinatorPhase.Awaiting => _readiness.DescribeWait(),
            CoordinatorPhase.Regrouping => _pace.Waiting(now),
            _ => null,
        };
        return new WaitTimers(_gathering, _expected, _parties, _run, _pace).Of(Phase, lack) with { Overdue = new(_leaders.Overdue) };
    }

    /// <summary>The deadline of each part of the machine; null for a part that waits for nothing.</summary>
    private IEnumerable<TimeSpan?> Deadlines()
    {
        // Before a term: the waits for enough nodes, for the expected sites, and for the election and its keys.
        yield return _gathering.Deadline;
        yield return _expected.Deadline;
        yield return _opening?.Deadline;

        // Between rounds: the waits for absent parties and their keys, and the pause after an abort.
        yield return _run.Deadline;
        yield return _readiness.RekeyDeadline;
        yield return _run.Backoff.Deadline;
        if (AwaitsParties)
        {
            yield return _parties.RollCallDeadline;
        }

        // The wait for lost parties to return, or else the reminder of a round that takes unusually long.
        yield return Phase == CoordinatorPhase.Regrouping ? _pace.Deadline : _pace.Overdue;

        yield return _round.Deadline;
        yield return _heartbeats.Deadline;
        yield return _stop.Deadline;
    }

    private void OnSaid(NodeId node, NodeMessage message, TimeSpan now, List<CoordinatorEffect> effects)
    {
        switch (message)
        {
            case NodeMessage.Recommendation or NodeMessage.Voted:
                _leaders.OnSaid(_members.Find(node)!, message);
                break;

            // Who refuses to hand a slot on in the middle of a round does what it must; so does who will not take it.
            case NodeMessage.OfferMade or NodeMessage.ReplacementAgreed or NodeMessage.LeaderRefused when _round.IsReorganising:
                _round.OnSaid(node, message, effects);
                break;
            case NodeMessage.OfferMade m:
                _leaders.OnOffer(node, m.Offer, effects);
                break;
            // Nor does it become a candidate again by saying that it has keys: the elections of one round would have no end.
            case NodeMessage.KeysEstablished m when m.Term == _leaders.Seated?.Term && !_round.IsReorganising:
                _members.MarkKeyed(node);
                break;
            case NodeMessage.HolderSilent m when _round.Complain(node, m) is { } accused:
                _heartbeats.Probe(accused, now, effects);
                break;
            case NodeMessage.HeldOutSeen when _members.Find(node)!.HasData:
                if (_parties.OnHeldOutSeen(effects))
                {
                    _round.Abort("the model may have been trained on the server's test rows");
                }

                break;
            case NodeMessage.BeatAnswered m when _leaders.HeldBy(node) is { } seat:
                _heartbeats.OnAnswer(seat, m.Number);
                break;
            case NodeMessage.LeaderRefused m when m.Round == _run.LastRound && _leaders.HasLed(node):
                _leaders.Distrust(node, $"it refused: {m.Reason}");
                break;
        }
    }

    private void OnArrived(CoordinatorInput.NodeArrived m, List<CoordinatorEffect> effects)
    {
        _leaders.OnDeparture(m.Node);
        var member = Member.Of(m);
        _members.Arrive(member);
        if (Phase == CoordinatorPhase.Gathering)
        {
            _gathering.Report(effects);
        }

        _leaders.Vacate(m.Node, LossCause.Rejoined, "it joined again, without the keys of its slot");
        RejectSgdOnly(effects);
        if (_members.Find(m.Node) is not null)
        {
            _leaders.Welcome(member, _run.NextRound, effects);
            _parties.OnArrived(member, effects);
        }
    }

    /// <summary>Removes the nodes that the host admitted before the first gradient round was committed, and that cannot follow.</summary>
    private void RejectSgdOnly(List<CoordinatorEffect> effects)
    {
        if (SgdOnlyObjection is not { } reason)
        {
            return;
        }

        foreach (var member in _members.WithoutGradients)
        {
            _members.Depart(member.Node, member.Incarnation, member.Connection);
            _leaders.OnDeparture(member.Node);
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.TurnedAway(member.Node, member.Name, reason)));
        }
    }

    /// <summary>Moves from phase to phase as far as the state allows.</summary>
    private void Advance(CoordinatorInput input, TimeSpan now, List<CoordinatorEffect> effects)
    {
        EndRoundIfOver(now, effects);
        bool hasEnoughNodes = !_readiness.IsObstructed && _gathering.IsEnough;
        if (Phase is not (CoordinatorPhase.Finished or CoordinatorPhase.InRound)
            && _run.AbandonedBy(_readiness.CountsAsPresent, hasEnoughNodes, _members, now) is { } abandoned)
        {
            Finish(abandoned, effects);
            return;
        }

        if (Phase != CoordinatorPhase.Finished && _stop.IsDue(now))
        {
            Stop(now, effects);
            return;
        }

        if (Phase == CoordinatorPhase.Awaiting)
        {
            _run.GroupNewcomers(_readiness.IsEligible, effects);
        }

        bool hasNews = _candidacy.Expect(_run.NextQuestion) || input is CoordinatorInput.NodeArrived or CoordinatorInput.NodeDeparted;
        switch (Phase)
        {
            case CoordinatorPhase.Gathering when _run.Outcome is { } outcome:
                Finish(outcome, effects);
                break;
            case CoordinatorPhase.Gathering when _gathering.IsEnough && !_expected.AreAwaited(now):
                _pace.Regather(now);
                BeginTerm(now, effects);
                break;
            case CoordinatorPhase.Electing or CoordinatorPhase.Keying:
                AdvanceOpening(_opening!, ticked: input is CoordinatorInput.Tick, now, effects);
                break;
            case CoordinatorPhase.Held when !_hold:
            case CoordinatorPhase.AwaitingCall when !_run.AwaitsQuestion:
            case CoordinatorPhase.BackingOff when _hold || !BacksOff(effects):
            case CoordinatorPhase.BackingOff when _run.Backoff.Deadline is null && !_leaders.IsIntact(_members):
            case CoordinatorPhase.Regrouping when !_leaders.IsIntact(_members) || !_pace.Awaits(_readiness.IsEligible, now) || _hold:
            case CoordinatorPhase.Awaiting when !_leaders.IsIntact(_members) || (AwaitsParties && _readiness.AwaitParties(now) is null):
            case CoordinatorPhase.Awaiting when _readiness.IsObstructed && (hasNews || _hold):
                GoOn(now, effects);
                break;
            case CoordinatorPhase.Awaiting when input is CoordinatorInput.Tick && _readiness.RekeyDeadline <= now:
                _readiness.BeginRekeying();
                _leaders.Retire();
                BeginTerm(now, effects);
                break;
        }
    }

    /// <summary>Has leaders elected, once enough nodes are there.</summary>
    private void BeginTerm(TimeSpan now, List<CoordinatorEffect> effects)
    {
        _readiness.ClearObstacle();
        _candidacy.CountElection();
        _leaders.ReviewSeats(_members);
        _leaders.ReportLost(_members, effects);
        _members.ForgetKeys();
        if (!_gathering.IsEnough)
        {
            _leaders.Dismiss();
            Enter(CoordinatorPhase.Gathering);
            _gathering.Report(effects);
            return;
        }

        _gathering.End();
        if (_rules.EffectiveLeaders == 0)
        {
            OpenRound(now, effects);
            return;
        }

        _opening = new TermOpening(_rules, _leaders, _members, _leaderDraw, _run.NextRound);
        _opening.Elect(now, effects);
    }

    private void AdvanceOpening(TermOpening opening, bool ticked, TimeSpan now, List<CoordinatorEffect> effects)
    {
        opening.Advance(ticked, now, effects);
        if (opening.Outcome == true && _members.PartyCount >= _rules.KMin)
        {
            OpenRound(now, effects);
        }
        else if (opening.Outcome is not null)
        {
            BeginTerm(now, effects);
        }
    }

    private void OpenRound(TimeSpan now, List<CoordinatorEffect> effects)
    {
        var reported = _readiness.ClearObstacle();
        if (_hold)
        {
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Held(CommittedRounds)));
            Enter(CoordinatorPhase.Held);
            return;
        }

        if (_run.AwaitsQuestion)
        {
            Enter(CoordinatorPhase.AwaitingCall);
            return;
        }

        _run.GroupNewcomers(_readiness.IsEligible, effects);
        if (_readiness.AwaitParties(now) is { } wait)
        {
            effects.Add(new CoordinatorEffect.Report(wait));
            Enter(CoordinatorPhase.Awaiting);
            return;
        }

        _readiness.EndRekeying();
        if (BacksOff(effects))
        {
            Enter(CoordinatorPhase.BackingOff);
            return;
        }

        if (_pace.Awaits(_readiness.IsEligible, now))
        {
            effects.Add(new CoordinatorEffect.Report(_pace.Waiting(now)));
            Enter(CoordinatorPhase.Regrouping);
            return;
        }

        _leaders.ReviewSeats(_members);
        if (!_leaders.IsIntact(_members))
        {
            BeginTerm(now, effects);
            return;
        }

        _readiness.FindObstacle(reported, effects);
        if (_readiness.IsObstructed)
        {
            Enter(CoordinatorPhase.Awaiting);
            return;
        }

        _run.SkipExposingEvaluation();
        if (_run.Outcome is { } outcome)
        {
            Finish(outcome, effects);
            return;
        }

        _run.ChooseSolver(_members, effects);
        Member[] eligible = [.. _members.Everyone.Where(m => _readiness.IsEligible(m.Node))];
        var request = _run.OpenNext(eligible, m => _candidacy.Objects(m, _leaders.Seated), effects);
        _round.Open(request, _run.NextQuestion!, _pace.Usual, now, effects);
        _pace.Open(_round.Spec!.Participants, now, isRoutine: _run.WithoutQuestion is null);
        Enter(CoordinatorPhase.InRound);
    }

    /// <summary>The pause also follows a reported recovery, since a trainer may pass its health check and fail in every round.</summary>
    private bool BacksOff(List<CoordinatorEffect> effects) => _run.AwaitsRecovery(_members, effects) || _run.Backoff.Deadline is not null;

    private void EndRoundIfOver(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (_round.TakeEnded(effects) is not { } round)
        {
            return;
        }

        round.End(now);
        _pace.Conclude(round);
        _run.Conclude(round, party => _members.Find(party) is not null, party => _members.Find(party)?.Name ?? $"{party}", now, effects);
        _candidacy.CountRound(round);
        _candidacy.Expect(_run.NextQuestion);
        RejectSgdOnly(effects);
        if (_run.Outcome is { } outcome)
        {
            Finish(outcome, effects);
        }
        else if (!_stop.IsAsked)
        {
            if (round.Spec is not RoundSpec { Purpose: not RoundPurpose.Update })
            {
                _tenure.ServeRound(now, effects);
            }

            GoOn(now, effects);
        }
    }

    /// <summary>Opens a round under the leaders that are there, or has others elected first.</summary>
    private void GoOn(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (_leaders.IsIntact(_members) && _leaders.Reaches(_run.LastRound.Next) && _readiness.EligibleCount >= _rules.KMin)
        {
            OpenRound(now, effects);
        }
        else
        {
            BeginTerm(now, effects);
        }
    }

    private void Stop(TimeSpan now, List<CoordinatorEffect> effects)
    {
        _round.Abort(_stop.Reason ?? "the server is stopping");
        EndRoundIfOver(now, effects);
        if (Phase != CoordinatorPhase.Finished)
        {
            End(new ServerMessage.RunSuspended(_stop.Reason ?? StoppedOnRequest), new NextStep.End(false, StoppedOnRequest), effects);
        }
    }

    private void Finish(NextStep.End outcome, List<CoordinatorEffect> effects) =>
        End(new ServerMessage.RunFinished(outcome.Succeeded, outcome.Reason), outcome, effects);

    private void End(ServerMessage lastWord, NextStep.End outcome, List<CoordinatorEffect> effects)
    {
        Enter(CoordinatorPhase.Finished);
        effects.Add(new CoordinatorEffect.Broadcast(lastWord));
        effects.Add(new CoordinatorEffect.Finish(outcome.Succeeded, outcome.Reason) { QuotedRefusals = outcome.QuotedRefusals });
    }

    private void Enter(CoordinatorPhase phase) => (_phase, _opening) = (phase, null);
}
