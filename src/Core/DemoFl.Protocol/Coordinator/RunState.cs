using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>How far a run has come, and what it asks next.</summary>
internal sealed class RunState(CoordinatorRules rules, CoordinatorProgress progress, RunParties runParties)
{
    public const string Settled = "it was the roll call in which the sites have settled";

    /// <summary>Each such round takes hours, so far fewer of them end a run than of other aborts.</summary>
    private const int MaxCappedRounds = 3;

    /// <summary>Failed attempts after which the run continues without an evaluation.</summary>
    public const int EvaluationAttempts = 3;

    /// <summary>Losses without a commit that count as one absence. Fewer can happen by chance in rounds of hours.</summary>
    private const int MaxLosses = 5;

    /// <summary>The distinct reasons that a refused run's outcome quotes. The events have all.</summary>
    private const int RefusalsShown = 3;

    private NextStep _next = runParties.Bind(progress.Unfinished is null ? Expiry.After(progress.LastRound, progress.Next) : progress.Next);
    private Absence _absence = new();
    private ImmutableArray<CoordinatorEvent.Refused> _awaited = [];
    private int _consecutiveAborts = rules.Backoff?.EarlierAborts ?? 0;
    private int _cappedRounds;
    private int _losses;
    private TimeSpan _firstLoss;
    private bool _fallsBack;

    /// <summary>No coordinator of this run can have opened round 0: that takes leaders, whose term is journaled first.</summary>
    private bool _isFresh = progress is { LastTerm.Value: 0, LastRound.Value: 0 };

    /// <summary>The round number that seeded the last draw of parties, while that draw is to be repeated.</summary>
    private Round? _draw;
    private int _attemptsBeforeDraw;

    /// <summary>The number of the next round. A run's first calibration is round 0, so that training rounds count from 1.</summary>
    public Round NextRound => _isFresh && Calibrates ? default : LastRound.Next;

    public AbortBackoff Backoff { get; } = new(rules);

    public PartyOutages Outages { get; } = new(rules.Backoff);

    public Round LastRound { get; private set; } = progress.LastRound;

    public int CommittedRounds { get; private set; } = progress.CommittedRounds;

    /// <summary>How the run ends, once it has nothing more to ask or no hope.</summary>
    public NextStep.End? Outcome => _next as NextStep.End;

    /// <summary>Whether only the final evaluation is outstanding, and the wait for its nodes has no deadline yet.</summary>
    public bool NeedsDeadline => IfSkipped is NextStep.End && Deadline is null;

    /// <summary>Whether L-BFGS has taken a step. The model is then a line-search trial, from which SGD must not continue.</summary>
    public bool RequiresGradients => Training?.Details is { IsGradient: true, Index: > 1 };

    /// <summary>The next round's question; null if the run is over.</summary>
    public Question? NextQuestion => (_next as NextStep.Ask)?.Question;

    /// <summary>Whether the next question must come from the host.</summary>
    public bool AwaitsQuestion => NextQuestion is SubjectQuestion { IsAwaited: true };

    /// <summary>The step that leaves a run with posed questions open, and without one; null for any other run.</summary>
    public NextStep? WithoutQuestion => AwaitsQuestion ? _next : (NextQuestion as SubjectQuestion)?.IfFailed;

    private Question Question => ((NextStep.Ask)_next).Question;

    private TrainingQuestion? Training => (_next as NextStep.Ask)?.Question as TrainingQuestion;

    private NextStep? IfSkipped => NextQuestion?.Skipped;

    private bool Calibrates => NextQuestion is { Calibrates: true };

    /// <summary>Parties without which the next round does not open. Where any group will do, those of one group suffice.</summary>
    public ImmutableArray<NodeId> Missing(Func<NodeId, bool> isThere)
    {
        if (Outcome is not null || AwaitsQuestion)
        {
            return [];
        }

        // A site that waits for its owner or its scheduler is not lost, and the run would finish without it meanwhile.
        return Question.Exactly.IsEmpty
            ? runParties.Missing(isThere, awaitsAll: HasQueuedSite)
            : [.. Question.Exactly.Where(party => !isThere(party))];
    }

    /// <summary>Lets newcomers form groups, but only in training: all attempts at a table's preparation have the same parties.</summary>
    public void GroupNewcomers(Func<NodeId, bool> isEligible, List<CoordinatorEffect> effects)
    {
        if (Training is { IfSkipped: null })
        {
            runParties.GroupNewcomers(isEligible, effects);
            _next = runParties.Bind(_next);
        }
    }

    /// <summary>When the run does without named parties that are away.</summary>
    public TimeSpan? Deadline => _absence.Deadline;

    /// <summary>Whether <see cref="Deadline"/> ends the run early, in place of skipping or changing a question.</summary>
    public bool EndsWithoutParties => IfSkipped is not NextStep.End && NextQuestion?.Without?.Then is NextStep.End;

    /// <summary>The time from which an outage at required parties ends the run, or null.</summary>
    public TimeSpan? OutageDeadline => Backoff.OutageSince + NextQuestion?.Without?.Patience;

    /// <inheritdoc cref="CoordinatorInput.SiteQueued"/>
    public bool HasQueuedSite { get; set; }

    /// <summary>Stops waiting for named parties or the final evaluation in time: asks something else, or returns the outcome.</summary>
    public NextStep.End? AbandonedBy(Func<NodeId, bool> isThere, bool hasEnoughNodes, Membership members, TimeSpan now)
    {
        if (Outcome is not null || AwaitsQuestion)
        {
            return null;
        }

        // A skipped final evaluation is not journaled, so a restarted coordinator would wait for nodes that have finished.
        var patience = (Question as SubjectQuestion)?.Without?.Patience ?? rules.UploadDeadline;
        var (isWaiting, instead) = IfSkipped is NextStep.End end
            ? (!hasEnoughNodes || !Missing(isThere).IsEmpty, new Abandonment(patience, end))
            : (!Missing(isThere).IsEmpty || !Awaited(members).IsEmpty, Question.Without);
        if (_absence.Watch(isWaiting && !HasQueuedSite, instead, now) is not { } then)
        {
            return null;
        }

        GoOnWith(runParties.Explain(then, Missing(isThere).Concat(Awaited(members).Select(fault => fault.Node))));
        return Outcome;
    }

    /// <summary>Whether the next round waits for parties to report their recovery. Names them whenever they change.</summary>
    public bool AwaitsRecovery(Membership members, List<CoordinatorEffect> effects)
    {
        var awaited = Awaited(members);
        if (!awaited.IsEmpty && !awaited.SequenceEqual(_awaited))
        {
            var waiting = new CoordinatorEvent.WaitingForRecovery(awaited, Pause: null, AttemptsLeft: null) { Aborts = _consecutiveAborts };
            effects.Add(new CoordinatorEffect.Report(waiting));
        }

        _awaited = awaited;
        return !awaited.IsEmpty;
    }

    /// <summary>An evaluation, and a question that has another in its place, do without a faulty party after their aborts.</summary>
    private ImmutableArray<CoordinatorEvent.Refused> Awaited(Membership members)
    {
        if (Outages.IsEmpty || Outcome is not null || IfSkipped is not null || Question.Without?.Then is NextStep.Ask)
        {
            return [];
        }

        var (named, hasLeaders) = (Question.Exactly, rules.EffectiveLeaders > 0);
        bool needsAll = !named.IsEmpty || Question is SubjectQuestion { TakesAll: true };
        return Outages.Awaited(
            node => members.Find(node) is { HasData: true } && (!hasLeaders || members.IsKeyed(node))
                && (named.IsEmpty || named.Contains(node)),
            spare: needsAll ? 0 : (hasLeaders ? members.KeyedPartyCount : members.PartyCount) - rules.KMin,
            LastRound);
    }

    /// <summary>Skips an evaluation by too few of a fixed set: a party without validation data sends zeros, which hide nobody.</summary>
    public void SkipExposingEvaluation()
    {
        if (runParties.IsFixed && Training is { LacksValidators: true, IfSkipped: { } next })
        {
            GoOnWith(next);
        }
    }

    /// <summary>Replaces the first round of L-BFGS by one of SGD if any node needs that. Its commit fixes the solver.</summary>
    public void ChooseSolver(Membership members, List<CoordinatorEffect> effects)
    {
        var nodes = Training?.Details is { IsGradient: true } ? members.WithoutGradients : [];

        // The trainer of a node outside the fixed set does not matter.
        nodes = [.. nodes.Where(node => !runParties.IsFixed || runParties.Includes(node.Node))];
        if (nodes.Count > 0 && !_fallsBack)
        {
            effects.Add(new CoordinatorEffect.Report(RoundEvents.OfCustomTrainer(nodes[0].Name)));
        }

        _fallsBack = nodes.Count > 0;
    }

    /// <summary>Uses up a round number and draws its parties.</summary>
    public RoundOrder OpenNext(IReadOnlyList<Member> eligible, Func<Member, bool> objects, List<CoordinatorEffect> effects)
    {
        (LastRound, _isFresh, _absence) = (NextRound, false, new Absence());
        _attemptsBeforeDraw = _draw is null ? _consecutiveAborts + Backoff.Outages : _attemptsBeforeDraw;
        _draw ??= RoundDraws.NumberFor(rules, Question, LastRound, _consecutiveAborts + Backoff.Outages);
        var named = Question.Exactly;

        var randomness = RoundDraws.RandomnessOf(rules, _draw.Value);
        var draw = new PartyDraw(randomness, eligible, objects, _attemptsBeforeDraw);
        var selected = named.IsEmpty ? runParties.Select(Question, draw, effects).Select(m => m.Node) : named;
        ImmutableArray<NodeId> parties = [.. selected.OrderBy(n => n.Value)];
        var asked = runParties.NeedsRollCall ? runParties.RollCallOf(Question, parties) : Question;
        if (_fallsBack && asked is TrainingQuestion training)
        {
            asked = training.WithSgd(rules);
        }

        return asked.Order(rules, LastRound, parties);
    }

    /// <summary>Takes a round that ended into account and tells everybody.</summary>
    /// <param name="round">It.</param>
    /// <param name="isThere">Who is there now: a round that failed because one of its named parties has gone is none of the run's failures.</param>
    /// <param name="nameOf">Names a party.</param>
    /// <param name="now">The time.</param>
    /// <param name="effects">What follows.</param>
    public void Conclude(CoordinatorRound round, Func<NodeId, bool> isThere, Func<NodeId, string> nameOf, TimeSpan now, List<CoordinatorEffect> effects)
    {
        Outages.Conclude(round);
        runParties.Conclude(round);
        var failure = runParties.Settle(round, effects) ?? runParties.RequireEverySite(round);
        _next = runParties.Bind(_next);
        _cappedRounds = round is { HasReachedCap: true, AbortReason: not null } ? _cappedRounds + 1 : 0;
        bool isOutage = Outcome is null && IfSkipped is null && Backoff.IsOutage(round, Question);
        if (round.Commit is { } commit)
        {
            Committed(round, commit, now, effects);
        }
        else if (round.Rescaled is { } rescaled)
        {
            Rescaled(round, rescaled.Limits, now, effects);
        }
        else if (round.IsSettling && runParties.IsFixed && (round.HasFailedRollCall || round.Spec.IsOnlyRollCall))
        {
            Aborted(new CoordinatorEvent.Aborted(round.Spec.Round, Settled) { EndsCall = true }, counts: false, quoted: [], effects);
        }
        else
        {
            // Too few answers mean too few parties with validation data, unless a leader is to blame.
            bool isLastAttempt = round is { HadTooFew: true, Culprits.IsEmpty: true }
                || _consecutiveAborts + 1 >= Math.Min(EvaluationAttempts, rules.MaxConsecutiveAborts);
            var skip = IfSkipped;
            var idle = round.FinalRefusals.All(refusal => refusal.Cause == DeclineCause.CallFailed) ? WithoutQuestion : null;
            var lost = LostFixedParties(round);

            // A call that its driver has withdrawn is no longer the run's question.
            bool endsCall = AwaitsQuestion || (idle is not null && round.FinalRefusals.Count > 0);
            Aborted(new CoordinatorEvent.Aborted(round.Spec.Round, round.AbortReason!) { EndsCall = endsCall },
                counts: Missing(isThere).IsEmpty && !isOutage && !round.WasDeserted && lost is [], round.QuotedRefusals, effects);
            if (round.IsRefused)
            {
                GoOnWith(new NextStep.End(false, round.AbortReason!));
            }
            else if (failure is not null)
            {
                GoOnWith(failure);
            }
            else if (skip is not null && isLastAttempt)
            {
                GoOnWith(skip);
            }
            else if (round.FinalRefusals.Count > 0)
            {
                GoOnWith(skip ?? idle ?? RefusedBy(round.FinalRefusals, nameOf));
            }
            else if (lost is not [] && Outcome is null)
            {
                CountLoss(lost, now);
            }
        }

        // A new draw after an overflow would favour parties with small updates. After a release it would reveal a second sum.
        bool repeatsRelease = rules.OnPartyLost is not null && round is { HasBegunRelease: true, Commit: null };
        _draw = round.Rescaled is not null || repeatsRelease ? _draw : null;
        _next = runParties.Refusal ?? runParties.Bind(Expiry.After(LastRound, _next));
        effects.Add(new CoordinatorEffect.DiscardRound(round.Spec.Round));
        BackOff(round, isOutage, now, effects);
    }

    /// <summary>The parties of the fixed set that lost their connections, even if they are back. Waiting spends no aborts.</summary>
    private NodeId[] LostFixedParties(CoordinatorRound round) =>
        runParties.IsFixed
            ? [.. round.Spec.Participants.Where(party => round.AbsenceOf(party)?.Cause is OutCause.Left or OutCause.Returned)]
            : [];

    /// <summary>Applies the deadline for absent parties to one that returns after each loss, and never completes a round.</summary>
    private void CountLoss(NodeId[] lost, TimeSpan now)
    {
        _firstLoss = _losses == 0 ? now : _firstLoss;
        _losses++;
        if (_losses >= MaxLosses && Question.Without is { } without && now - _firstLoss >= without.Patience)
        {
            GoOnWith(runParties.Explain(without.Then, lost));
        }
    }

    /// <summary>The outcome of a run whose rounds keep failing.</summary>
    public static NextStep.End EndAfter(int aborts, string lastReason) =>
        new(false, $"{aborts} rounds in a row were aborted, the last because {lastReason}");

    /// <summary>The outcome of a run whose parties refuse it.</summary>
    public static NextStep.End RefusedBy(IEnumerable<CoordinatorEvent.Refused> refusals, Func<NodeId, string> nameOf)
    {
        var shown = refusals
            .GroupBy(refusal => refusal.Reason, refusal => nameOf(refusal.Node))
            .Select(names => (Reason: names.Key, Clause: $"{string.Join(", ", names.Order(StringComparer.Ordinal))} refused: {names.Key}"))
            .OrderBy(refusal => refusal.Clause, StringComparer.Ordinal)
            .Take(RefusalsShown)
            .ToArray();
        string reason = string.Join("; ", shown.Select(refusal => refusal.Clause));
        return new NextStep.End(false, reason) { QuotedRefusals = [.. shown.Select(refusal => refusal.Reason)] };
    }

    private void BackOff(CoordinatorRound round, bool isOutage, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (Outcome is not null || round.AbortReason is null)
        {
            Backoff.Reset();
        }
        else if (!isOutage)
        {
            Backoff.AfterAbort(round, _consecutiveAborts, now, effects);
        }
        else if (Question.Without is { } without && Backoff.HasOutlasted(without, now))
        {
            GoOnWith(runParties.Explain(without.Then, round.Spec.Participants.Where(party => round.AbsenceOf(party) is not null)));
        }
        else
        {
            Backoff.AfterOutage(round, _consecutiveAborts, Question.Without, now, effects);
        }
    }

    private void Committed(CoordinatorRound round, CoordinatorInput.CommitDone commit, TimeSpan now, List<CoordinatorEffect> effects)
    {
        _consecutiveAborts = 0;
        _losses = 0;
        _next = commit.Next;
        int parties = round.IntersectionCount;
        CommittedRounds += round.Spec.EvaluatesModel ? 0 : 1;
        effects.Add(new CoordinatorEffect.Report(RoundEvents.OfCommit(round.Spec, parties, commit.Totals, round.Age(now))));

        if (commit.Notice is { } notice)
        {
            effects.Add(new CoordinatorEffect.Report(notice));
        }

        effects.Add(new CoordinatorEffect.Broadcast(new ServerMessage.RoundCommitted(commit.Round, commit.Content, parties, commit.Totals)));
    }

    private void Rescaled(CoordinatorRound round, ValueList<int> limits, TimeSpan now, List<CoordinatorEffect> effects)
    {
        var (spec, parties) = (round.Spec, round.IntersectionCount);

        // After a restart, the schedule asks again for an evaluation that was skipped before this round.
        if (spec is RoundSpec { Purpose: not RoundPurpose.Evaluation } && Training?.IfSkipped is NextStep.Ask afterEvaluation)
        {
            _next = runParties.Bind(afterEvaluation);
        }

        if (NextQuestion is { } question)
        {
            _next = new NextStep.Ask(question.Repeated(limits, round.Rescaled?.Contributors));
        }

        if (spec is RoundSpec { Purpose: RoundPurpose.Update })
        {
            Aborted(RoundEvents.OfOverflow(spec.Round), counts: true, quoted: [], effects);
            return;
        }

        // To the journal the round changed nothing; to nodes it succeeded.
        _consecutiveAborts = 0;
        effects.Add(new CoordinatorEffect.Journal(new JournalEntry.RoundAborted(spec.Round, "calibration")));
        effects.Add(new CoordinatorEffect.Report(RoundEvents.OfMeasurement(spec, parties, round.Age(now))));
        effects.Add(new CoordinatorEffect.Broadcast(
            new ServerMessage.RoundCommitted(spec.Round, spec.Content, parties, new RoundTotals(0, 0, 0, 0, 0))));
    }

    private void Aborted(CoordinatorEvent.Aborted aborted, bool counts, ImmutableArray<string> quoted, List<CoordinatorEffect> effects)
    {
        var (round, reason) = aborted;
        effects.Add(new CoordinatorEffect.Journal(new JournalEntry.RoundAborted(round, reason)));
        effects.Add(new CoordinatorEffect.Report(aborted));
        effects.Add(new CoordinatorEffect.Broadcast(new ServerMessage.RoundAborted(round, reason)));

        // Where there is another question, whoever leaves again and again has had its chances, too.
        var instead = Question.Without?.Then as NextStep.Ask;
        if ((counts || instead is not null) && (++_consecutiveAborts >= rules.MaxConsecutiveAborts || _cappedRounds >= MaxCappedRounds))
        {
            var outcome = EndAfter(_consecutiveAborts, reason) with { QuotedRefusals = quoted };
            GoOnWith(instead ?? (NextStep)outcome);
        }
    }

    public void GoOnWith(NextStep next) =>
        (_next, _absence, _consecutiveAborts, _cappedRounds) = (runParties.Bind(next), new Absence(), 0, 0);
}
