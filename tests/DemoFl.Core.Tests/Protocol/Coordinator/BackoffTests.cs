namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Pauses between aborted rounds, with three parties of which every one is needed.</summary>
public sealed class BackoffTests
{
    private static readonly CoordinatorRules Queued = Some.Rules(minimumNodes: 3, rounds: 100) with
    {
        MaxConsecutiveAborts = 20,
        Backoff = new BackoffRules(WaitsForOutages: true),
    };

    private static readonly NodeMessage.Availability Down = new("it is down") { Cause = DeclineCause.TrainerUnreachable };
    private static readonly NodeMessage.Availability Up = new(null);

    private CoordinatorUnderTest _coordinator = null!;

    [Fact]
    public void Outage_ForLongerThanTheAbortLimit_DoublesThePauseAndRecovers()
    {
        Start(Queued);
        double[] pauses = [.. Enumerable.Range(0, 30).Select(_ => PauseAfter(Abort(DeclineKind.Outage)))];
        Assert.Equal([1, 2, 4, 8, 16, 32, 64, 128, 256, .. Enumerable.Repeat(300.0, 21)], pauses);

        Assert.Equal(new Round(31), _coordinator.CommitOpenRound().Reports<CoordinatorEvent.Committed>().Round);
        var waiting = Abort(DeclineKind.Outage).Reports<CoordinatorEvent.WaitingForRecovery>();
        Assert.Equal((Some.Node(2), 1.0, null), (Assert.Single(waiting.Faults).Node, waiting.Pause?.TotalSeconds, waiting.AttemptsLeft));
    }

    [Fact]
    public void Outage_WhoseNodeRestarts_EndsThePause()
    {
        Start(Queued);
        Abort(DeclineKind.Outage);
        Assert.True(_coordinator.Arrive(5).Silent<ServerMessage.RoundOpened>());
        _coordinator.Keyed(5);
        Assert.Equal(CoordinatorPhase.BackingOff, _coordinator.Machine.Phase);
        _coordinator.Arrive(2, incarnation: 9).Says<ServerMessage.RoundOpened>();
    }

    [Theory]
    [InlineData(DeclineKind.Refusal, true, 0.1, 0.4)]
    [InlineData(DeclineKind.Failure, true, 120, 135)]
    [InlineData(DeclineKind.Outage, false, 120, 135)]
    internal void Aborts_ThatCount_EndTheRunAtTheLimit(DeclineKind kind, bool isQueued, double leastSeconds, double mostSeconds)
    {
        Start(Queued with { Backoff = Queued.Backoff! with { WaitsForOutages = isQueued } });
        Assert.Equal(20, RoundsUntilTheEnd(kind));
        Assert.InRange(_coordinator.Now.TotalSeconds, leastSeconds, mostSeconds);
    }

    [Fact]
    public void Outage_BesideAnOwnersRefusal_IsNotWaitedFor()
    {
        Start(Queued);
        Assert.Equal(20, RoundsUntilTheEnd(DeclineKind.Refusal, DeclineKind.Outage));
        Assert.InRange(_coordinator.Now.TotalSeconds, 0, 0.4);
    }

    [Fact]
    public void Outage_UnderAnEpsilon_KeepsTheAbortLimitAndSpreadsItsAttempts()
    {
        Start(Queued with { Noise = new NoiseTerms(1, 100, 1, PrivacyUnit.Record), MaxConsecutiveAborts = 3 });
        Assert.Equal((3, 90.0), (RoundsUntilTheEnd(DeclineKind.Outage), _coordinator.Now.TotalSeconds));
    }

    [Fact]
    public void ReportedOutage_OpensNoRoundUntilEveryNeededPartyHasRecovered()
    {
        Start(Queued);
        Array.ForEach([1, 2], node => _coordinator.Say(node, Down));
        Assert.Equal([1, 2], Awaited(Abort(DeclineKind.Outage, DeclineKind.Outage)));
        _coordinator.PassDeadline();
        Assert.Equal(CoordinatorPhase.BackingOff, _coordinator.Machine.Phase);

        Assert.Equal([2], Awaited(_coordinator.Say(1, Up)));
        Assert.Equal(new Round(2), _coordinator.Say(2, Up).Says<ServerMessage.RoundOpened>().Spec.Round);
    }

    [Fact]
    public void ReportedOutage_ThatEndsAtOnceAndRecurs_StillBacksOff()
    {
        Start(Queued);
        double Flap()
        {
            _coordinator.Say(2, Down);
            return PauseAfter([.. Abort(DeclineKind.Outage), .. _coordinator.Say(2, Up)]);
        }

        Assert.Equal([1.0, 2, 4], [Flap(), Flap(), Flap()]);
    }

    [Fact]
    public void ReportedOutage_WhenAnotherNodeJoins_IsNotWaitedFor()
    {
        Start(Queued);
        _coordinator.Say(2, Down);
        Abort(DeclineKind.Outage);
        _coordinator.PassDeadline();
        Assert.True(_coordinator.Arrive(5).Silent<ServerMessage.RoundOpened>());
        _coordinator.Keyed(5).Says<ServerMessage.RoundOpened>();
    }

    [Fact]
    public void ReportedOutage_BesideASparePartyThatRefuses_IsWaitedForAfterTheSecondRefusal()
    {
        _coordinator = new CoordinatorUnderTest(Queued with { MinimumNodes = 4 });
        _coordinator.ToUploading(4);
        _coordinator.Say(2, Down);
        List<CoordinatorEffect> Fail() =>
            [.. _coordinator.Say(3, new NodeMessage.Declined(_coordinator.Spec.Round, "Refusal")), .. Abort(DeclineKind.Outage)];

        Assert.Equal(1, PauseAfter(Fail()));
        Assert.Equal([2], Awaited(Fail()));
    }

    [Theory]
    [InlineData(false, DeclineKind.Outage)]
    [InlineData(true, DeclineKind.Refusal)]
    internal void ReportedOutage_InASingleRunOrBesideARefusal_IsNotWaitedFor(bool isQueued, DeclineKind other)
    {
        Start(Queued with { Backoff = Queued.Backoff! with { WaitsForOutages = isQueued } });
        _coordinator.Say(2, Down);
        Assert.Equal(20, RoundsUntilTheEnd(DeclineKind.Outage, other));
    }

    [Fact]
    public void ReportedOutage_UnderAnEpsilon_IsWaitedForAndKeepsTheAbortLimitAcrossTurns()
    {
        var backoff = Queued.Backoff! with { EarlierAborts = 1 };
        Start(Queued with { Noise = new NoiseTerms(1, 100, 1, PrivacyUnit.Record), MaxConsecutiveAborts = 3, Backoff = backoff });
        _coordinator.Say(2, Down);
        Assert.Equal(2, Wait(Abort(DeclineKind.Outage)).Aborts);
        _coordinator.Wait(TimeSpan.FromHours(3));
        _coordinator.Say(2, Up).Says<ServerMessage.RoundOpened>();

        Abort(DeclineKind.Outage);
        Assert.Equal(CoordinatorPhase.Finished, _coordinator.Machine.Phase);
    }

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 1)]
    public void Outage_BeyondThePartyDeadline_EndsTheRunAsItsTaskSays(bool isReported, ulong rounds)
    {
        var question = new SubjectQuestion(new SubjectTerms("sum", Some.Hash("sum"), 1))
        {
            Exactly = Some.Nodes(3),
            Without = new Abandonment(TimeSpan.FromSeconds(100), new NextStep.End(true, "it ends with what it has")),
        };
        var rules = Queued with { Layout = Layout.Plain, MaxConsecutiveAborts = 2 };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, new NextStep.Ask(question)), entropy: 1);
        var now = TimeSpan.Zero;
        var effects = new List<CoordinatorEffect>();
        ForAll(i => new CoordinatorInput.NodeArrived(Some.Node(i), $"node-{i}", Some.Incarnation(i), CanLead: true));
        for (int step = 0; machine.Phase != CoordinatorPhase.Finished && step < 100; step++)
        {
            ForAll(i => new CoordinatorInput.NodeSaid(Some.Node(i), isReported ? Down : Up));
            var declined = DeclineOf(DeclineKind.Outage).ToMessage(machine.Round);
            ForAll(i => new CoordinatorInput.NodeSaid(Some.Node(i), declined));
            machine.Step(new CoordinatorInput.Tick(), now = machine.NextDeadline ?? now, effects);
        }

        Assert.Equal((100.0, "it ends with what it has"), (now.TotalSeconds, effects.OfType<CoordinatorEffect.Finish>().Single().Reason));
        Assert.Equal(new Round(rounds), machine.Round);

        void ForAll(Func<int, CoordinatorInput> input) => Array.ForEach([0, 1, 2], i => machine.Step(input(i), now, effects));
    }

    private static CoordinatorEvent.WaitingForRecovery Wait(List<CoordinatorEffect> effects) =>
        effects
            .OfType<CoordinatorEffect.Report>()
            .Select(report => report.Event)
            .OfType<CoordinatorEvent.WaitingForRecovery>()
            .Single(waiting => waiting.Pause is null);

    private static Decline DeclineOf(DeclineKind kind) =>
        Enum.GetValues<DeclineCause>().Select(cause => new Decline(cause, $"{kind}")).First(decline => decline.Kind == kind);

    private static int[] Awaited(List<CoordinatorEffect> effects) => [.. Wait(effects).Faults.Select(f => Some.NumberOf(f.Node)).Order()];

    private void Start(CoordinatorRules rules)
    {
        _coordinator = new CoordinatorUnderTest(rules);
        _coordinator.ToUploading(3);
    }

    /// <summary>The last parties decline, and the others upload.</summary>
    private List<CoordinatorEffect> Abort(params DeclineKind[] kinds)
    {
        var round = _coordinator.Spec.Round;
        return
        [
            .. Enumerable.Range(0, 3 - kinds.Length).SelectMany(party => _coordinator.Upload(party)),
            .. kinds.SelectMany((kind, i) => _coordinator.Say(2 - i, DeclineOf(kind).ToMessage(round))),
        ];
    }

    /// <summary>The seconds until the next round opens.</summary>
    private double PauseAfter(List<CoordinatorEffect> aborted)
    {
        var began = _coordinator.Now;
        if (aborted.Silent<ServerMessage.RoundOpened>())
        {
            _coordinator.PassDeadline().Says<ServerMessage.RoundOpened>();
        }

        return (_coordinator.Now - began).TotalSeconds;
    }

    private int RoundsUntilTheEnd(params DeclineKind[] kinds)
    {
        for (int rounds = 1; ; rounds++)
        {
            var effects = Abort(kinds);
            if (_coordinator.Machine.Phase == CoordinatorPhase.Finished || rounds > 100)
            {
                return rounds;
            }

            PauseAfter(effects);
        }
    }
}
