using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// One attempt to close a round at the coordinator (DESIGN section 7, steps 5 and 6): B_0 to the leaders, their B_j, their digests, the durable closing
/// record, their sums. A round whose leaders changed begins another attempt; this one is forgotten then.
/// With an <paramref name="early"/> attempt, it first tries to finish that one, and otherwise takes the next number.
/// </summary>
internal sealed class RoundClosing(
    RoundOrder spec, CoordinatorRules rules, RunParties runParties, LeaderSet? leaders, Attempt attempt, PartySet uploaded,
    EarlyAttempt? early = null)
{
    private LeaderReports _reports = early?.Reports ?? new(leaders);
    private EarlyAttempt? _early = early;
    private HashSet<NodeId> _left = [];
    private HashSet<NodeId> _withoutGroup = [];
    private bool _takenUp;
    private TimeSpan? _latestSum;

    public Attempt Attempt => attempt;

    /// <summary>B_0.</summary>
    public PartySet Uploaded => uploaded;

    /// <summary>B, once the leaders' reports are in.</summary>
    public PartySet Intersection { get; private set; } = new([]);

    public RoundStage Stage { get; private set; } = RoundStage.Intersecting;

    /// <summary>When the attempt gives up waiting, or null while only the coordinator's own disk is at work.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>Why the attempt came to nothing, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>It failed for k_min.</summary>
    public bool HasTooFew =>
        _early is null && Stage == RoundStage.Intersecting && Intersection.Count < spec.KMin && _reports.HaveAllHoldings;

    /// <summary>The leaders by whose silence or word it did.</summary>
    public ImmutableArray<Seat> Culprits { get; private set; } = [];

    /// <summary>Its time ran out, and nobody can say by whose fault.</summary>
    public bool IsUnexplained { get; private set; }

    /// <summary>A leader has handed out its sum: no slot can be filled anew any more.</summary>
    public bool AnyReleased => _reports.AnyReleased;

    /// <summary>A party whose vector is complete is not in B.</summary>
    public bool Leaves(NodeId party) => _left.Contains(party);

    /// <summary>Whether a party is not in B only because another of its group is not.</summary>
    public bool LacksGroup(NodeId party) => _withoutGroup.Contains(party);

    public bool Awaits(Slot slot) => _reports.Awaits(Stage, slot);

    public bool HasSumOf(Slot slot) => !NeedsRelease || _reports.HasReleased(slot);

    /// <summary>False if the uploads alone give the sum.</summary>
    private bool NeedsRelease => leaders is not null && spec.Path != ReleasePath.Immediate;

    public void Begin(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (!NeedsRelease)
        {
            Intersection = uploaded;
            PrepareClosing(effects);
            return;
        }

        Deadline = now + spec.CloseDeadline;
        Enter(RoundStage.Intersecting, uploaded.Count, effects);

        // An undecided early attempt asks too: a party may have uploaded without announcing, and a leader would wait for it in vain.
        if (_early is null || !TryDecideEarly(effects))
        {
            AskHoldings(effects);
        }
    }

    /// <summary>Goes on behind the durable record of this attempt, in another process: the leaders' sums are all that is missing.</summary>
    public void TakeUp(TimeSpan now, List<CoordinatorEffect> effects)
    {
        (_takenUp, Intersection) = (true, uploaded);
        AcceptSums(now, effects);
    }

    public void Step(CoordinatorInput input, TimeSpan now, List<CoordinatorEffect> effects)
    {
        switch (input)
        {
            case CoordinatorInput.NodeArrived m when _takenUp && Stage == RoundStage.Releasing && leaders!.SeatOf(m.Node) is { } seat:
                OnReturned(m, seat, effects);
                break;
            case CoordinatorInput.NodeSaid when _early?.Take(input) == true:
                TryDecideEarly(effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.HoldingsReported m } said when m.Round == spec.Round && m.Attempt == attempt:
                OnHoldings(said.Node, m.Holdings, effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.DigestsReported m } said when m.Round == spec.Round && m.Attempt == attempt:
                OnDigests(isNew: AwaitsDigests && _reports.AddDigests(said.Node, m.Digests), effects);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.DigestSigned { Signed: var own } } said
                when own.Digest.Round == spec.Round && own.Digest.Attempt == attempt:
                OnDigests(isNew: AwaitsDigests && _reports.AddOwnDigest(said.Node, own), effects);
                break;
            case CoordinatorInput.ClosingPrepared m when m.Round == spec.Round && m.Attempt == attempt && Stage == RoundStage.Closing:
                OnClosingPrepared(now, effects);
                break;
            case CoordinatorInput.SumReceived m when m.Round == spec.Round && m.Attempt == attempt && Stage == RoundStage.Releasing && _reports.AddSum(m.Leader):
                CommitNow(effects);
                break;
            case CoordinatorInput.TransferAdvanced m when m.Round == spec.Round && Stage == RoundStage.Releasing && now < _latestSum
                && leaders!.SeatOf(m.Sender) is not null:
                Deadline = now + spec.CloseDeadline;
                break;
            case CoordinatorInput.CommitFailed m when m.Round == spec.Round && Stage is RoundStage.Closing or RoundStage.Committing:
                Failure = m.Reason;
                break;
            case CoordinatorInput.Tick when Deadline <= now:
                // Who has not found its way back to a restarted coordinator yet has done nothing wrong.
                Culprits = _takenUp ? [] : _reports.Silent(Stage);
                IsUnexplained = Culprits.IsEmpty;
                Failure = $"the close deadline of {spec.CloseDeadline.TotalSeconds:0.#} s passed while {Stage}";
                break;
        }
    }

    /// <summary>The same process has kept what it needs for its sum (DESIGN section 7); another one with the node's key knows nothing of it.</summary>
    private void OnReturned(CoordinatorInput.NodeArrived node, Seat seat, List<CoordinatorEffect> effects)
    {
        if (node.Incarnation != seat.Incarnation)
        {
            Failure = "a leader was started anew, and its sum is gone";
        }
        else if (!HasSumOf(seat.Slot))
        {
            effects.Add(new CoordinatorEffect.Send(node.Node, new ServerMessage.ReleaseAsked(spec.Round, attempt)));
        }
    }

    /// <summary>Closes over the early attempt, or falls back to a full one within the same deadline. False while undecided.</summary>
    private bool TryDecideEarly(List<CoordinatorEffect> effects)
    {
        if (!_early!.CanClose(uploaded))
        {
            (_early, _reports, attempt) = (null, new LeaderReports(leaders), attempt.Next);
            AskHoldings(effects);
        }
        else if (_reports.AllAgree)
        {
            (_early, Intersection) = (null, uploaded);
            Enter(RoundStage.Agreeing, Intersection.Count, effects);
            PrepareClosing(effects);
        }

        return _early is null;
    }

    private void AskHoldings(List<CoordinatorEffect> effects) => SendToLeaders(
        new ServerMessage.HoldingsAsked(spec.Round, attempt, uploaded, _early is null && rules.Care.LeadersIntersect), effects);

    private void OnHoldings(NodeId leader, ImmutableArray<NodeId> holdings, List<CoordinatorEffect> effects)
    {
        if (Stage != RoundStage.Intersecting || !_reports.AddHoldings(leader, holdings))
        {
            return;
        }

        var held = new PartySet(uploaded.Contributions.Where(_reports.IsHeldByAll));
        Intersection = spec.WholeGroupsOf(held);
        if (Intersection.Count < spec.KMin)
        {
            Failure = $"{Intersection.Count} parties in the intersection, fewer than k_min = {spec.KMin}";
            return;
        }

        _left = [.. uploaded.Contributions.Except(held.Contributions).Select(c => c.Party)];
        _withoutGroup = [.. held.Contributions.Except(Intersection.Contributions).Select(c => c.Party)];
        Enter(RoundStage.Agreeing, Intersection.Count, effects);
        if (rules.Care.LeadersIntersect)
        {
            JudgeDigests(effects);
        }
        else
        {
            SendToLeaders(new ServerMessage.IntersectionProposed(spec.Round, attempt, Intersection), effects);
        }
    }

    /// <summary>
    /// Where the leaders intersect, one may be done before another's B is here. Where sums are locked, their exchange may end last.
    /// </summary>
    private bool AwaitsDigests => Stage switch
    {
        RoundStage.Intersecting => rules.Care.LeadersIntersect,
        RoundStage.Closing or RoundStage.Releasing => spec.Path == ReleasePath.Locked,
        _ => Stage == RoundStage.Agreeing,
    };

    private void OnDigests(bool isNew, List<CoordinatorEffect> effects)
    {
        if (isNew && Stage >= RoundStage.Agreeing)
        {
            JudgeDigests(effects);
        }
    }

    private void JudgeDigests(List<CoordinatorEffect> effects)
    {
        var expected = new RoundDigest(spec.Run, leaders!.Term, spec.Round, attempt, spec.Digest, leaders.Digest, Intersection.Digest);
        if (_reports.Disagreement(expected) is { } disagreement)
        {
            Culprits = disagreement.Culprits;
            Failure = $"leader {disagreement.Reporter.Holder} reported digests that differ from the round's";
        }
        else if (_reports.AllAgree && Stage == RoundStage.Agreeing)
        {
            PrepareClosing(effects);
        }
    }

    private void PrepareClosing(List<CoordinatorEffect> effects)
    {
        Enter(RoundStage.Closing, Intersection.Count, effects);
        Deadline = null;
        runParties.BeforeRelease(spec, Intersection, effects);
        effects.Add(new CoordinatorEffect.PrepareClosing(spec, leaders, attempt, Intersection, _reports.Digests));
    }

    private void OnClosingPrepared(TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (!NeedsRelease)
        {
            CommitNow(effects);
            return;
        }

        AcceptSums(now, effects);
        SendToLeaders(new ServerMessage.ReleaseAsked(spec.Round, attempt), effects);
    }

    private void AcceptSums(TimeSpan now, List<CoordinatorEffect> effects)
    {
        Enter(RoundStage.Releasing, Intersection.Count, effects);
        Deadline = now + spec.CloseDeadline;
        _latestSum = now + rules.DeadlineCap;
        effects.Add(new CoordinatorEffect.AcceptSums(spec.Round, attempt, leaders!));
    }

    private void CommitNow(List<CoordinatorEffect> effects)
    {
        Enter(RoundStage.Committing, Intersection.Count, effects);
        Deadline = null;
        effects.Add(new CoordinatorEffect.CommitRound(spec, Intersection));
    }

    private void Enter(RoundStage stage, int parties, List<CoordinatorEffect> effects)
    {
        Stage = stage;
        effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.StageReached(spec.Round, stage, parties)));
    }

    private void SendToLeaders(ServerMessage message, List<CoordinatorEffect> effects)
    {
        foreach (var seat in leaders!.Seats)
        {
            effects.Add(new CoordinatorEffect.Send(seat.Holder, message));
        }
    }
}
