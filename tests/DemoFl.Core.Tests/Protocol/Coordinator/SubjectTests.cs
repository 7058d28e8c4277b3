using System.Collections.Immutable;

namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Rounds of non-training tasks, and rounds with a fixed party set.</summary>
public sealed class SubjectTests
{
    private static readonly CoordinatorRules Rules = Some.Rules() with { MaxConsecutiveAborts = 2 };
    private readonly List<CoordinatorEffect> _effects = [];
    private TimeSpan _now;

    [Fact]
    public void CommitDone_WithTheNextQuestion_OpensThatRound()
    {
        var machine = Begin(Ask("first", 4));
        Gather(machine, 4);
        Assert.Equal(("first", 4), Opened().Terms is var first ? (first.Subject, first.Length) : default);

        Commit(machine, Ask("second", 9));
        Assert.Equal((new Round(2), "second", 9), Opened() is var next ? (next.Round, next.Terms.Subject, next.Length) : default);

        Commit(machine, new NextStep.End(true, "all is known"));
        Assert.Equal("all is known", _effects.OfType<CoordinatorEffect.Finish>().Single().Reason);
    }

    [Fact]
    public void Question_OfNamedParties_WaitsForThemAndTakesNobodyElse()
    {
        var machine = Begin(Ask("sum", 1, 0, 1, 4));
        Gather(machine, 4);
        Assert.Equal(Some.Node(4), Assert.Single(Reported<CoordinatorEvent.WaitingForParties>().Missing));
        Assert.Equal(CoordinatorPhase.Awaiting, machine.Phase);
        Assert.DoesNotContain(_effects, e => e is CoordinatorEffect.AcceptVectors);

        Arrive(machine, 4);
        Say(machine, 4, new NodeMessage.KeysEstablished(machine.Term));
        Assert.True(Opened().Participants.SequenceEqual(new[] { 0, 1, 4 }.Select(Some.Node).OrderBy(n => n.Value)));
        Assert.Equal(3, Opened().KMin);
    }

    /// <summary>A hospital's machine that is restarted again and again must not end the run.</summary>
    [Fact]
    public void Question_OfNamedParties_OneOfWhomLeavesAgainAndAgain_IsNoFailureOfTheRun()
    {
        var machine = Begin(Ask("sum", 1, 0, 1, 3));
        Gather(machine, 4);
        for (int i = 0; i < 5; i++)
        {
            Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(3), Some.Incarnation(3)));
            Upload(machine, 0, 1);
            Assert.Equal(CoordinatorPhase.Awaiting, machine.Phase);
            Arrive(machine, 3);
            Say(machine, 3, new NodeMessage.KeysEstablished(machine.Term));
            Assert.Equal(CoordinatorPhase.InRound, machine.Phase);
        }

        Upload(machine, 0, 1, 3);
        Assert.Contains(_effects, e => e is CoordinatorEffect.Send { Message: ServerMessage.HoldingsAsked });
    }

    /// <summary>A connected party that always refuses is a permanent failure.</summary>
    [Fact]
    public void Question_OfNamedParties_OneOfWhomRefuses_EndsTheRunAfterSoManyFailures()
    {
        var machine = Begin(Ask("sum", 1, 0, 1, 3));
        Gather(machine, 4);
        for (int i = 0; i < 2; i++)
        {
            Say(machine, 3, new NodeMessage.Declined(machine.Round, "its owner has not allowed 'sum'"));
            Upload(machine, 0, 1);
        }

        Assert.False(_effects.OfType<CoordinatorEffect.Finish>().Single().Succeeded);
    }

    /// <summary>If each round spends privacy budget, an aborted round is not repeated.</summary>
    [Fact]
    public void Question_UntilARound_EndsTheRunAfterItAlsoWhereSomeWereAborted()
    {
        var machine = Begin(Until(2));
        Gather(machine, 4);
        var first = machine.Round;
        Enumerable.Range(0, 4).ToList().ForEach(i => Say(machine, i, new NodeMessage.Declined(first, "its budget is spent")));
        Assert.DoesNotContain(_effects, e => e is CoordinatorEffect.Finish);
        Commit(machine, Until(2));
        Assert.Equal("as far as it went", _effects.OfType<CoordinatorEffect.Finish>().Single().Reason);

        static NextStep.Ask Until(ulong last) =>
            new(
                ((SubjectQuestion)Ask("sum", 1).Question) with
                {
                    Until = new Expiry(new Round(last), new NextStep.End(true, "as far as it went")),
                }
            );
    }

    /// <summary>The timer runs from the first departure until all parties are back, regardless of other events.</summary>
    [Fact]
    public void Question_OfNamedParties_OneOfWhomIsAwayForTooLong_EndsTheRunAsItSays()
    {
        var machine = Begin(
            new NextStep.Ask(
                ((SubjectQuestion)Ask("sum", 1, 0, 1, 3).Question) with
                {
                    Without = new Abandonment(TimeSpan.FromMilliseconds(400), new NextStep.End(true, "it ends with what it has")),
                }
            )
        );
        Gather(machine, 4);
        Leave();
        _now += TimeSpan.FromMilliseconds(300);
        Arrive(machine, 3);
        Say(machine, 3, new NodeMessage.KeysEstablished(machine.Term));
        Assert.Equal(CoordinatorPhase.InRound, machine.Phase);

        Leave();
        _now += TimeSpan.FromMilliseconds(300);
        Step(machine, new CoordinatorInput.Tick());
        Assert.Equal(CoordinatorPhase.Awaiting, machine.Phase);
        _now += TimeSpan.FromMilliseconds(100);
        Assert.True(machine.NextDeadline <= _now);
        Step(machine, new CoordinatorInput.Tick());
        Assert.Equal(
            (true, "it ends with what it has"),
            _effects.OfType<CoordinatorEffect.Finish>().Single() is var end ? (end.Succeeded, end.Reason) : default
        );

        void Leave()
        {
            Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(3), Some.Incarnation(3)));
            Upload(machine, 0, 1);
            Assert.Equal(CoordinatorPhase.Awaiting, machine.Phase);
        }
    }

    /// <summary>With a fallback question, neither an absent nor a refusing party ends the run.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Question_OfNamedParties_OneOfWhomNeverAnswers_GivesWayToTheNext(bool isAway)
    {
        var machine = Begin(
            new NextStep.Ask(
                ((SubjectQuestion)Ask("sum", 1, 0, 1, 3).Question) with
                {
                    Without = new Abandonment(TimeSpan.FromMilliseconds(400), Ask("another", 2, 0, 1, 2)),
                }
            )
        );
        Gather(machine, 4);
        if (isAway)
        {
            Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(3), Some.Incarnation(3)));
            Upload(machine, 0, 1);
            Assert.Equal(CoordinatorPhase.Awaiting, machine.Phase);
            _now += TimeSpan.FromMilliseconds(400);
            Step(machine, new CoordinatorInput.Tick());
        }

        for (int i = 0; i < 2 && !isAway; i++)
        {
            Assert.Equal("sum", Opened().Terms.Subject);
            Say(machine, 3, new NodeMessage.Declined(machine.Round, "it has other things to do"));
            Upload(machine, 0, 1);
        }

        Assert.Equal("another", Opened().Terms.Subject);
        Assert.Equal(CoordinatorPhase.InRound, machine.Phase);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Question_ThatMayBeSkipped_EndsTheRunWellIfAPartyLeavesOrDeclines(bool isAway)
    {
        var end = new NextStep.End(true, "it ends with what it has");
        var patience = TimeSpan.FromMilliseconds(400);
        var question = (SubjectQuestion)Ask("sum", 1, 0, 1, 3).Question;
        var machine = Begin(new NextStep.Ask(question with { IfSkipped = end, Without = new Abandonment(patience, end) }));
        Gather(machine, 4);
        List<CoordinatorEffect.Finish> ends = [];
        Action[] steps =
        [
            isAway
                ? () => Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(3), Some.Incarnation(3)))
                : () => Say(machine, 3, new NodeMessage.Declined(machine.Round, "it has other things to do")),
            () => Upload(machine, 1),
            () => Upload(machine, 0),
            () => _now += patience,
            () => Step(machine, new CoordinatorInput.Tick()),
        ];

        foreach (var step in steps.TakeWhile(_ => ends is []))
        {
            step();
            ends.AddRange(_effects.OfType<CoordinatorEffect.Finish>());
        }

        Assert.True(Assert.Single(ends).Succeeded);
    }

    [Theory]
    [InlineData(DeclineCause.Refused, "it is not allowed", "node-3 refused: it is not allowed")]
    [InlineData(DeclineCause.Unrecorded, "its disk failed", null)]
    [InlineData(DeclineCause.NoKeys, "this node has no keys with the leaders yet", null)]
    internal void Declined_ForAFinalReason_EndsTheRunAtOnceAndSaysItOnce(DeclineCause cause, string reason, string? outcome)
    {
        var rules = Rules with { EndsAtRefusal = true };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, Ask("sum", 1, 0, 1, 3)), entropy: 1);
        Gather(machine, 4);
        Upload(machine, 0, 1);
        Say(machine, 3, new NodeMessage.Declined(machine.Round, reason) { Cause = cause });

        Assert.Equal(outcome, _effects.OfType<CoordinatorEffect.Finish>().SingleOrDefault(finish => !finish.Succeeded)?.Reason);
        Assert.Equal(outcome is not null, Reported<CoordinatorEvent.Refused>().IsFinal);
        Assert.Equal(outcome is null, Reported<CoordinatorEvent.Aborted>().Reason.Contains(reason, StringComparison.Ordinal));
    }

    /// <summary>The first attempts need every party, as those at a table's preparation do. Later ones need three.</summary>
    [Theory]
    [InlineData(4, 1, null)]
    [InlineData(4, 2, "node-0, node-1 refused: it is not approved")]
    [InlineData(5, 2, null)]
    public void Refusals_InARunThatCanDoWithoutParties_EndItOnceTooFewAreLeft(int nodes, int refusing, string? outcome)
    {
        var question = (SubjectQuestion)Ask("sum", 1).Question with { TakesAllUntil = new Round(9) };
        var rules = Rules with { EndsWithoutWillingParties = true, MaxConsecutiveAborts = 20 };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, new NextStep.Ask(question)), entropy: 1);
        Gather(machine, nodes);

        // One party refuses in each attempt.
        for (int party = 0; party < refusing; party++)
        {
            Upload(machine, [.. Enumerable.Range(0, nodes).Except([party])]);
            Say(machine, party, new NodeMessage.Declined(machine.Round, "it is not approved"));
        }

        Assert.Equal(outcome, _effects.OfType<CoordinatorEffect.Finish>().SingleOrDefault()?.Reason);
        Assert.Equal(outcome is null, Reported<CoordinatorEvent.Aborted>().Reason.Contains("approved", StringComparison.Ordinal));
    }

    /// <summary>The job has four parties and needs three. It either expects the fourth, or has only seen it.</summary>
    [Theory]
    [InlineData(4, false)]
    [InlineData(3, true)]
    public void Refusal_WhileAnotherPartyIsAway_EndsTheRunOnlyWithASecondRefusal(int minimumNodes, bool wasPresent)
    {
        var rules = Rules with { EndsWithoutWillingParties = true, MaxConsecutiveAborts = 20, MinimumNodes = minimumNodes };

        // A resumed run begins without waiting for all of its parties.
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(new Term(1), new Round(1), 0, Ask("sum", 1)), entropy: 1);
        Gather(machine, wasPresent ? 4 : 3);
        if (wasPresent)
        {
            Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(3), Some.Incarnation(3)));
            Refuse(party: 2, others: [0, 1]);
        }

        Assert.Equal(3, Opened().Participants.Length);
        Refuse(party: 2, others: [0, 1]);
        Assert.Equal(CoordinatorPhase.InRound, machine.Phase);

        Refuse(party: 1, others: [0, 2]);
        Assert.Equal("node-1, node-2 refused: it is not approved", _effects.OfType<CoordinatorEffect.Finish>().Single().Reason);

        void Refuse(int party, int[] others)
        {
            Upload(machine, others);
            Say(machine, party, new NodeMessage.Declined(machine.Round, "it is not approved"));
        }
    }

    [Theory]
    [InlineData(DeclineCause.Refused, false, true)]
    [InlineData(DeclineCause.Refused, true, false)]
    [InlineData(DeclineCause.TrainerFailed, false, false)]
    internal void Decline_OfANamedParty_EndsTheRunOnlyIfNeitherARetryNorAnotherQuestionHelps(DeclineCause cause, bool hasOther, bool ends)
    {
        var without = hasOther ? new Abandonment(TimeSpan.FromHours(1), Ask("other", 1)) : null;
        var next = new NextStep.Ask(Ask("sum", 1, 0, 1, 3).Question with { Without = without });
        var rules = Rules with { EndsWithoutWillingParties = true };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, next), entropy: 1);
        Gather(machine, 5);
        Upload(machine, 0, 1);
        Say(machine, 3, new NodeMessage.Declined(machine.Round, "no") { Cause = cause });

        Assert.Equal(ends, machine.Phase == CoordinatorPhase.Finished);
    }

    [Fact]
    public void Query_LosesALeaderInItsRound_IsNotEnded()
    {
        var rules = Rules with { EndsAtRefusal = true };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, Ask("sum", 1, 0, 1, 3)), entropy: 1);
        Gather(machine, 5);
        Say(machine, 1, new NodeMessage.LeaderRefused(machine.Round, "it has lost its keys"));

        Assert.Contains("a leader refused", Reported<CoordinatorEvent.Aborted>().Reason, StringComparison.Ordinal);
        Assert.Equal(CoordinatorPhase.Electing, machine.Phase);
    }

    [Fact]
    public void Awaiting_ALeaderIsLost_ElectsAnotherAndWaitsOn()
    {
        var machine = Begin(Ask("sum", 1, 0, 1, 9));
        Gather(machine, 5);
        Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(0), Some.Incarnation(0)));
        Assert.Equal(CoordinatorPhase.Electing, machine.Phase);
    }

    [Fact]
    public void AwaitedQuestion_WhileAPartyIsAway_OpensNoRoundAndHasNoDeadline()
    {
        var machine = BeginDriven();
        Assert.Equal(CoordinatorPhase.AwaitingCall, machine.Phase);
        Pose(machine, "first");
        Commit(machine, Awaited);

        Step(machine, new CoordinatorInput.NodeDeparted(Some.Node(3), Some.Incarnation(3)));
        _now += TimeSpan.FromDays(2);
        Step(machine, new CoordinatorInput.Tick());

        Assert.True(machine.AwaitsQuestion);
        Step(machine, new CoordinatorInput.QuestionPosed(new NextStep.End(true, "closed")));
        Assert.True(_effects.OfType<CoordinatorEffect.Finish>().Single().Succeeded);
    }

    [Theory]
    [InlineData(DeclineCause.CallFailed, true)]
    [InlineData(DeclineCause.Refused, false)]
    internal void PosedQuestion_DeclinedAgainAndAgain_LeavesTheRunOpenOnlyForFailedCalls(DeclineCause second, bool staysOpen)
    {
        var machine = BeginDriven();
        for (int call = 0; call <= Rules.MaxConsecutiveAborts && machine.AwaitsQuestion; call++)
        {
            Pose(machine, "call");
            Upload(machine, 0, 1);
            Say(machine, 2, new NodeMessage.Declined(machine.Round, "not-finite") { Cause = DeclineCause.CallFailed });
            Say(machine, 3, new NodeMessage.Declined(machine.Round, "layout") { Cause = second });
            Assert.DoesNotContain(_effects, e => e is CoordinatorEffect.PrepareClosing);
        }

        Assert.Equal(staysOpen, machine.AwaitsQuestion);
        Assert.Equal(staysOpen, Reported<CoordinatorEvent.Aborted>().EndsCall);
        Assert.Equal(staysOpen, !_effects.Exists(e => e is CoordinatorEffect.Report { Event: CoordinatorEvent.Dropped }));
    }

    [Fact]
    public void PosedQuestion_Withdrawn_AbortsItsRoundAndTheNextOneHasAPlaceForEachParty()
    {
        var machine = BeginDriven();
        Pose(machine, "slow");

        Step(machine, new CoordinatorInput.QuestionWithdrawn());

        Assert.Equal("the call was cancelled", Reported<CoordinatorEvent.Aborted>().Reason);
        Assert.True(Reported<CoordinatorEvent.Aborted>().EndsCall);
        Pose(machine, "next", hasPlaces: true);
        Assert.Equal(("next", 4 * 5, 4), (Opened().Terms.Subject, Opened().Length, Opened().KMin));
    }

    private static NextStep.Ask Awaited => new((SubjectQuestion)Ask("idle", 1).Question with { IsAwaited = true, TakesAll = true });

    private CoordinatorMachine BeginDriven()
    {
        var rules = Rules with { OnPartyLost = PartyLossPolicy.Wait, EndsAtRefusal = true };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, Awaited), entropy: 1);
        Gather(machine, 4);
        return machine;
    }

    private void Pose(CoordinatorMachine machine, string subject, bool hasPlaces = false)
    {
        var question = (SubjectQuestion)Ask(subject, 5).Question with { TakesAll = true, IfFailed = Awaited };
        Step(machine, new CoordinatorInput.QuestionPosed(new NextStep.Ask(question with { HasPlaceForEachParty = hasPlaces })));
    }

    private static NextStep.Ask Ask(string subject, int length, params int[] exactly) =>
        new(new SubjectQuestion(new SubjectTerms(subject, Some.Hash(subject), length)) { Exactly = [.. exactly.Select(Some.Node)] });

    private static CoordinatorMachine Begin(NextStep next) => new(Rules, new CoordinatorProgress(default, default, 0, next), entropy: 1);

    private void Step(CoordinatorMachine machine, CoordinatorInput input)
    {
        _effects.Clear();
        machine.Step(input, _now, _effects);
        _now += TimeSpan.FromMilliseconds(1);
    }

    private void Say(CoordinatorMachine machine, int node, NodeMessage message) =>
        Step(machine, new CoordinatorInput.NodeSaid(Some.Node(node), message));

    private void Arrive(CoordinatorMachine machine, int node) =>
        Step(machine, new CoordinatorInput.NodeArrived(Some.Node(node), $"node-{node}", Some.Incarnation(node), CanLead: true));

    /// <summary>Joins the nodes and completes key agreement; the first ones become leaders.</summary>
    private void Gather(CoordinatorMachine machine, int nodes)
    {
        Enumerable.Range(0, nodes).ToList().ForEach(i => Arrive(machine, i));
        Enumerable.Range(0, Rules.Leaders).ToList().ForEach(i => Say(machine, i, new NodeMessage.Recommendation(machine.Term)));
        Enumerable
            .Range(0, Rules.Leaders)
            .ToList()
            .ForEach(i =>
                Say(machine, i, new NodeMessage.OfferMade(Some.Offer(machine.Leaders!.SeatOf(Some.Node(i))!, machine.Round.Next)))
            );
        Enumerable.Range(0, nodes).ToList().ForEach(i => Say(machine, i, new NodeMessage.KeysEstablished(machine.Term)));
    }

    private void Upload(CoordinatorMachine machine, params int[] parties)
    {
        var round = machine.Round;
        Array.ForEach(parties, p => Step(machine, new CoordinatorInput.VectorReceived(Some.Node(p), round, Some.Nonce(p).Hash)));
    }

    /// <summary>Commits the open round with all parties and the given next step.</summary>
    private void Commit(CoordinatorMachine machine, NextStep next)
    {
        var order = Opened();
        var attempt = Attempt.First;
        int[] parties = [.. order.Participants.Select(Some.NumberOf)];
        Upload(machine, parties);
        var b = Some.Parties(parties);
        int[] leaders = [.. machine.Leaders!.Seats.Select(s => Some.NumberOf(s.Holder))];
        Array.ForEach(leaders, l => Say(machine, l, new NodeMessage.HoldingsReported(order.Round, attempt, [.. order.Participants])));
        var digest = new RoundDigest(Some.Run, machine.Leaders.Term, order.Round, attempt, order.Digest, machine.Leaders.Digest, b.Digest);
        ImmutableArray<SignedDigest> digests = [.. machine.Leaders.Seats.Select(s => new SignedDigest(s.Slot, digest, default))];
        Array.ForEach(leaders, l => Say(machine, l, new NodeMessage.DigestsReported(order.Round, attempt, digests)));
        Step(machine, new CoordinatorInput.ClosingPrepared(order.Round, attempt));
        Array.ForEach(leaders, l => Step(machine, new CoordinatorInput.SumReceived(Some.Node(l), order.Round, attempt)));
        Step(machine, new CoordinatorInput.CommitDone(order.Round, Some.Hash("state"), new RoundTotals(0, 0, 0, 0, 0), next));
    }

    private SubjectOrder Opened() => (SubjectOrder)_effects.Says<ServerMessage.RoundOpened>().Spec;

    private T Reported<T>()
        where T : CoordinatorEvent => _effects.OfType<CoordinatorEffect.Report>().Select(r => r.Event).OfType<T>().Single();
}
