using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// One round at the coordinator, from its opening to its commit or abort (DESIGN section 7, steps 4 to 6). Owns the upload deadline and the pauses;
/// knows nothing of terms beyond the leader set that it has at the moment.
/// </summary>
internal sealed class CoordinatorRound
{
    private readonly CoordinatorRules _rules;
    private readonly RunParties _parties;
    private readonly RoundRollCall _rollCall;
    private readonly UploadWatch _uploads;
    private readonly UploadPatience? _patience;
    private readonly TimeSpan _openedAt;
    private readonly Dictionary<NodeId, Decline> _declines = [];
    private readonly Dictionary<NodeId, Hash256?> _unlocked = [];
    private LeaderSet? _leaders;
    private EarlyAttempt? _early;
    private RoundClosing? _closing;
    private RoundClosing? _lastAttempt;
    private RoundStage _stage = RoundStage.Uploading;
    private TimeSpan? _deadline;
    private TimeSpan? _pausedAt;
    private TimeSpan? _resumesFrom;
    private TimeSpan? _halfIn;
    private string? _refusal;
    private bool _suspectLeaders;
    private bool _hasTimedOut;
    private ImmutableArray<Seat> _silent = [];
    private HashSet<NodeId> _withoutGroup = [];

    public CoordinatorRound(
        RoundOrder spec, CoordinatorRules rules, RunParties parties, LeaderSet? leaders, TimeSpan now, TimeSpan usual = default)
    {
        (Spec, _rules, _leaders, _openedAt) = (spec, rules, leaders, now);
        (_uploads, Complaints) = (new UploadWatch(spec.Participants, spec.Groups), new Complaints(spec.Participants));
        (_parties, _rollCall) = (parties, new RoundRollCall(spec, parties));
        _deadline = now + spec.UploadDeadline;
        IsSettling = parties.IsSettling;
        _patience = rules.DeadlineCap is null ? null : new UploadPatience(spec, _uploads, rules, usual, now);
    }

    /// <summary>A round that was closing when an earlier process of the run ended: nobody has anything to upload in it any more.</summary>
    public CoordinatorRound(UnfinishedRound unfinished, CoordinatorRules rules, RunParties parties, TimeSpan now)
        : this(unfinished.Spec, rules, parties, unfinished.Leaders, now)
    {
        _uploads = new UploadWatch([]);
        _closing = new RoundClosing(unfinished.Spec, rules, parties, unfinished.Leaders, unfinished.Attempt, unfinished.Intersection);
    }

    public RoundOrder Spec { get; }

    public Complaints Complaints { get; }

    /// <summary>Whether the round is the roll call in which the run's sites may settle.</summary>
    public bool IsSettling { get; }

    /// <inheritdoc cref="RoundRollCall.HasFailed"/>
    public bool HasFailedRollCall => _rollCall.HasFailed;

    public RoundStage Stage => _stage == RoundStage.Ended ? _stage : _closing?.Stage ?? _stage;

    /// <summary>When the round gives up waiting, or null while it is paused or only the coordinator's own disk is at work.</summary>
    public TimeSpan? Deadline => _pausedAt is not null || Stage == RoundStage.Ended ? null : _closing is null ? OwnDeadline : _closing.Deadline;

    /// <summary>The time until the last vector arrived, or until a fault aborted the round while parties were training.</summary>
    public TimeSpan UploadTime { get; private set; }

    /// <summary>Whether the round ended early because parties left while others were training. Nobody was asked for a sum.</summary>
    public bool WasDeserted { get; private set; }

    /// <summary>Whether uploads were awaited until <see cref="CoordinatorRules.DeadlineCap"/>.</summary>
    public bool HasReachedCap { get; private set; }

    private TimeSpan? OwnDeadline => _stage == RoundStage.Uploading && _patience?.Deadline < _deadline ? _patience.Deadline : _deadline;

    /// <summary>Slots that were filled anew in this round.</summary>
    public int Replacements { get; private set; }

    /// <summary>Set when the round ended without changing anything.</summary>
    public string? AbortReason { get; private set; }

    /// <summary>The nodes' reasons that <see cref="AbortReason"/> quotes.</summary>
    public ImmutableArray<string> QuotedRefusals { get; private set; } = [];

    /// <summary>The round failed, and nobody can say by whose fault: the same leaders would fail the next one as well.</summary>
    public bool LeadersAreSuspect => AbortReason is not null && (_suspectLeaders || _closing is { IsUnexplained: true });

    /// <summary>The leaders by whose silence or word the round failed.</summary>
    public ImmutableArray<Seat> Culprits => AbortReason is null ? [] : _closing?.Culprits ?? _silent;

    /// <summary>The round failed for k_min.</summary>
    public bool HadTooFew { get; private set; }

    /// <summary>Takes the parties' declines; null in a round that was closing when an earlier process ended.</summary>
    public LastingRefusals? Refusals { get; init; }

    /// <summary>The refusals that no retry changes, if they put k_min out of reach; otherwise none.</summary>
    public IReadOnlyList<CoordinatorEvent.Refused> FinalRefusals => Refusals?.Final ?? [];

    /// <summary>Set when the round is durable.</summary>
    public CoordinatorInput.CommitDone? Commit { get; private set; }

    /// <summary>Set when the round ended with new limits instead of a commit.</summary>
    public CoordinatorInput.Rescaled? Rescaled { get; private set; }

    /// <summary>Whether the task has refused the sum for a reason that a repeat would not change.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Whether leaders were asked for their sums, whatever became of the round afterwards.</summary>
    public bool HasBegunRelease => _closing?.Stage >= RoundStage.Releasing || _lastAttempt?.Stage >= RoundStage.Releasing;

    public int IntersectionCount => _closing?.Intersection.Count ?? 0;

    /// <summary>No leader has handed out its sum: a slot can still be filled anew.</summary>
    public bool CanReorganise => Stage is not (RoundStage.Committing or RoundStage.Ended) && _closing is not { AnyReleased: true }
        && Spec.Path != ReleasePath.Immediate;

    /// <summary>The holder of this slot has given all that the round needs of it.</summary>
    public bool HasSumOf(Slot slot) => _closing?.HasSumOf(slot) ?? false;

    /// <summary>For those who look on.</summary>
    public RoundStanding Standing => new(_uploads.Count, _uploads.ResealedCount, _halfIn);

    public (NodePart Part, OutCause? Cause, string? Why) PartOf(NodeId node) => _uploads.PartOf(node) switch
    {
        (NodePart.Training, _, _) when _rollCall.Holding.Contains(node) => (NodePart.In, null, null),
        (NodePart.Training, _, _) when Stage != RoundStage.Uploading => (NodePart.Out, OutCause.Late, "its update was not complete at the upload deadline"),
        (NodePart.In, _, _) when _closing?.Leaves(node) == true => (NodePart.Out, OutCause.Unheld, "its update came, but not its masks to every leader"),
        (NodePart.In, _, _) when LacksGroup(node) => (NodePart.Out, OutCause.GroupIncomplete, Attendance.GroupIncomplete),
        var part => part,
    };

    /// <summary>Why the ended round lacks a party, or null. One that still trained at an abort, or waited for a silent leader, was not late.</summary>
    public (OutCause Cause, string Why)? AbsenceOf(NodeId party) =>
        PartOf(party) is (NodePart.Out, { } cause, { } why) && (cause != OutCause.Late || (_hasTimedOut && _silent.IsEmpty)) ? (cause, why) : null;

    /// <summary>The statement of a party whose absence is <see cref="OutCause.Declined"/>.</summary>
    public Decline DeclineOf(NodeId party) => _declines[party];

    /// <summary>Whether the party has declined such a roll call as too small.</summary>
    public bool IsTooSmall(NodeId party) => IsSettling && _declines.GetValueOrDefault(party)?.Cause == DeclineCause.TooSmall;

    public bool Awaits(Seat leader) => _closing?.Awaits(leader.Slot) ?? false;

    public TimeSpan Age(TimeSpan now) => now - _openedAt;

    public void Open(List<CoordinatorEffect> effects)
    {
        effects.Add(new CoordinatorEffect.Journal(new JournalEntry.RoundOpened(Spec.Round)));
        effects.Add(new CoordinatorEffect.AcceptVectors(Spec));
        effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.RoundStarted(Spec)));
        effects.Add(new CoordinatorEffect.Broadcast(new ServerMessage.RoundOpened(Spec)));
    }

    /// <summary>Has the leaders agree on B during the uploads.</summary>
    public void BeginEarlyAttempt(List<CoordinatorEffect> effects)
    {
        _early = new EarlyAttempt(Spec, _leaders!);
        _early.Invite(effects);
    }

    /// <summary>Waits for the sums of the leaders of an unfinished round.</summary>
    public void TakeUp(TimeSpan now, List<CoordinatorEffect> effects)
    {
        effects.Add(new CoordinatorEffect.AcceptVectors(Spec));
        effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.RoundTakenUp(Spec.Round, _leaders!.Seats.Length)));
        _closing!.TakeUp(now, effects);
    }

    public void Step(CoordinatorInput input, TimeSpan now, List<CoordinatorEffect> effects)
    {
        _early?.Watch(input);
        switch (input)
        {
            case CoordinatorInput.VectorReceived m when m.Round == Spec.Round && !Spec.Delivery.ToLeaders:
                _unlocked.TryAdd(m.Party, m.Unlocked);
                OnUploaded(m.Party, m.NonceHash, now, effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.VectorDelivered m } said when m.Round == Spec.Round && Spec.Delivery.ToLeaders:
                OnUploaded(said.Node, m.NonceHash, now, effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Ready m } said
                when m.Round == Spec.Round && PartOf(said.Node).Part == NodePart.Training:
                _rollCall.OnReady(said.Node, effects);
                GoOn(now, effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Resealed m } said when m.Round == Spec.Round && m.Term == _leaders?.Term:
                _uploads.Resealed(said.Node);
                GoOn(now, effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Declined m } said when m.Round == Spec.Round && _uploads.Leave(said.Node, OutCause.Declined, m.Reason):
                OnDeclined(said.Node, new Decline(m.Cause, m.Reason), now, effects);
                break;
            case CoordinatorInput.NodeDeparted m when _uploads.Leave(m.Node, OutCause.Left, "left"):
                OnAbsent(m.Node, now, effects);
                break;

            // A new life of the node knows nothing of this round.
            case CoordinatorInput.NodeArrived m when _uploads.Leave(m.Node, OutCause.Returned, "joined again"):
                OnAbsent(m.Node, now, effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.LeaderRefused m } said when m.Round == Spec.Round && _leaders?.SeatOf(said.Node) is not null:
                effects.Add(new CoordinatorEffect.Report(new Decline(DeclineCause.Refused, m.Reason).ToEvent(Spec.Round, said.Node)));
                Abort($"a leader refused: {m.Reason}", m.Reason);
                break;
            case CoordinatorInput.CommitDone m when m.Round == Spec.Round && Stage == RoundStage.Committing:
                (Commit, _stage) = (m, RoundStage.Ended);
                break;
            case CoordinatorInput.Rescaled m when m.Round == Spec.Round && Stage == RoundStage.Committing:
                (Rescaled, _stage) = (m, RoundStage.Ended);
                break;
            case CoordinatorInput.Tick when _closing is null && Deadline <= now:
                OnDeadline(now, effects);
                break;
            case CoordinatorInput.NodeSaid when _early is not null:
                _early.Take(input);
                break;
            default:
                StepClosing(input, now, effects);
                break;
        }

        _patience?.Step(input, now);
    }

    public void Abort(string reason, string? quoted = null)
    {
        if (_stage != RoundStage.Ended)
        {
            (AbortReason, _stage) = (reason, RoundStage.Ended);
            QuotedRefusals = quoted is null ? [] : [quoted];
        }
    }

    /// <summary>Notes the end of the round. Waiting in vain for a hung trainer says nothing about the time that training takes.</summary>
    public void End(TimeSpan now)
    {
        if (!_hasTimedOut && _closing is null && _lastAttempt is null)
        {
            UploadTime = Age(now);
        }
    }

    /// <summary>A slot is being filled anew: uploads go on, the leaders' work rests, and so do the deadlines.</summary>
    public void Pause(TimeSpan now)
    {
        _pausedAt = now;
        _early?.Void();
    }

    /// <summary>
    /// The slot is filled. Uploading goes on where it was; later than that, the leaders begin another attempt at closing once the parties have resealed.
    /// </summary>
    public void Resume(LeaderSet next, TimeSpan now, List<CoordinatorEffect> effects)
    {
        (_leaders, _resumesFrom, _pausedAt) = (next, _pausedAt!.Value, null);
        Replacements++;
        _uploads.AwaitResealing();
        if (_stage == RoundStage.Uploading && _closing is null)
        {
            _deadline += now - _resumesFrom;
            _patience?.Resume(now);
        }
        else
        {
            (_stage, _deadline) = (RoundStage.Resealing, now + Spec.CloseDeadline);
            (_lastAttempt, _closing) = (_closing, null);
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.StageReached(Spec.Round, Stage, _lastAttempt!.Uploaded.Count)));
        }

        GoOn(now, effects);
    }

    private void StepClosing(CoordinatorInput input, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (_closing is null || _pausedAt is not null)
        {
            return;
        }

        _closing.Step(input, now, effects);
        if (_closing.Failure is { } failure)
        {
            HadTooFew = _closing.HasTooFew;
            IsRefused = input is CoordinatorInput.CommitFailed { EndsRun: true } refusal && refusal.Round == Spec.Round;
            Abort(failure);
        }
    }

    private void OnUploaded(NodeId party, Hash256 nonceHash, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (Stage == RoundStage.Uploading && _uploads.Add(party, nonceHash))
        {
            UploadTime = Age(now);
            _halfIn ??= 2 * _uploads.Count >= Spec.Participants.Length ? Age(now) : null;
            _rollCall.OnUploaded(party, effects);
            GoOn(now, effects);
        }
    }

    private void OnDeclined(NodeId party, Decline decline, TimeSpan now, List<CoordinatorEffect> effects)
    {
        _declines[party] = decline;
        var refused = decline.ToEvent(Spec.Round, party);
        if (IsTooSmall(party))
        {
            _patience?.Excuse();
            OnAbsent(party, now, effects);
            return;
        }

        if (!_uploads.HasUploaded(party) && Refusals is not null)
        {
            refused = refused with { IsFinal = Refusals.Add(refused, decline, hasLostLeader: _pausedAt is not null || Replacements > 0) };
        }

        _refusal ??= Spec is SubjectOrder && !refused.IsFinal ? decline.Reason : null;
        effects.Add(new CoordinatorEffect.Report(refused));
        OnAbsent(party, now, effects);
    }

    private void OnAbsent(NodeId party, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (!_uploads.HasUploaded(party))
        {
            _early?.Exclude(party, effects);
            _rollCall.OnAbsent(party);
        }

        GoOn(now, effects);
    }

    /// <summary>Goes on as soon as nobody is waited for any more.</summary>
    private void GoOn(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (_pausedAt is not null)
        {
            return;
        }

        if (_uploads.IsResealed)
        {
            ReportResumed(now, effects);
        }

        if (IsSettling && Spec.IsOnlyRollCall && _rollCall.IsClosed)
        {
            Abort(RunState.Settled);
        }
        else if (Stage == RoundStage.Uploading && (_uploads.IsComplete || _rollCall.HasFailed))
        {
            CloseUploads(now, effects);
        }
        else if (Stage == RoundStage.Resealing && _uploads.IsResealed)
        {
            CloseAgain(now, effects);
        }
    }

    private void ReportResumed(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (_resumesFrom is { } since)
        {
            _resumesFrom = null;
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Resumed(Spec.Round, _leaders!.Term, _uploads.ResealedCount, now - since)));
        }
    }

    private void OnDeadline(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (Stage == RoundStage.Resealing)
        {
            CloseAgain(now, effects);
            return;
        }

        // Nobody is late or silent in a round that ends for its absent parties.
        if (_patience is { IsHopeless: true })
        {
            WasDeserted = _uploads.Willing >= Spec.KMin;
            CloseUploads(now, effects);
            return;
        }

        _hasTimedOut = true;
        HasReachedCap = _patience is not null && now >= _deadline;

        // A leader that acknowledges nobody looks like this, too.
        int missing = Spec.KMin - _uploads.InWholeGroups;
        _silent = missing > 0 && _leaders is not null ? Complaints.Culprits(_leaders, missing, _uploads.HasUploaded) : [];
        _suspectLeaders = missing > 0 && _silent.IsEmpty;
        CloseUploads(now, effects);
    }

    private void CloseUploads(TimeSpan now, List<CoordinatorEffect> effects)
    {
        var complete = _uploads.Uploaded();
        var uploaded = Spec.WholeGroupsOf(complete);
        if (uploaded.Count < Spec.KMin || _rollCall.HasFailed)
        {
            HadTooFew = true;
            string deserted = WasDeserted ? ", and too many parties left" : "";
            string refused = _refusal is null ? "" : $"; a party refused: {_refusal}";
            int vectors = complete.Count + _rollCall.Holding.Count;
            string lack = vectors < Spec.KMin || !Spec.HasGroups ? $"fewer than k_min = {Spec.KMin}" : "but none of a whole group";
            Abort($"{vectors} complete vectors, {lack}{deserted}{refused}", _refusal);
            return;
        }

        if (FinalRefusals.Any(refusal => refusal.Cause == DeclineCause.ChangedSites))
        {
            Abort("a sum without the parties that object to the job's sites would have yet another set");
            return;
        }

        // A party may have uploaded and joined again before a leader heard of the round.
        if (Spec.Path == ReleasePath.Immediate && _leaders!.Seats.Any(seat => _unlocked[seat.Holder] != uploaded.Digest))
        {
            Abort("a leader has summed other masks than those of the uploaded vectors");
            return;
        }

        _withoutGroup = [.. complete.Contributions.Except(uploaded.Contributions).Select(contribution => contribution.Party)];
        Close(new RoundClosing(Spec, _rules, _parties, _leaders, Attempt.First, uploaded, _early), now, effects);
    }

    private bool LacksGroup(NodeId party) => _withoutGroup.Contains(party) || _closing?.LacksGroup(party) == true;

    private void CloseAgain(TimeSpan now, List<CoordinatorEffect> effects) =>
        Close(new RoundClosing(Spec, _rules, _parties, _leaders, _lastAttempt!.Attempt.Next, _lastAttempt.Uploaded), now, effects);

    private void Close(RoundClosing closing, TimeSpan now, List<CoordinatorEffect> effects)
    {
        ReportResumed(now, effects);
        (_closing, _early) = (closing, null);
        closing.Begin(now, effects);
    }
}
