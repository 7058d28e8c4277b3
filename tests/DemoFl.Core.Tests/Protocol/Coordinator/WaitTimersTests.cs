namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>The deadline that a coordinator states for a wait is the one on which it acts.</summary>
public sealed class WaitTimersTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);
    private static readonly CoordinatorRules Rules = Some.Rules() with { MinimumNodes = 6, GatheringPatience = Patience };

    [Theory]
    [InlineData(4, true, CoordinatorPhase.Electing)]
    [InlineData(1, false, CoordinatorPhase.Gathering)]
    internal void Gathering_WithPatience_PromisesToContinueOnlyWithEnoughParties(int nodes, bool continues, CoordinatorPhase after)
    {
        var coordinator = new CoordinatorUnderTest(Rules);
        coordinator.ArriveAll(nodes);

        var then = continues ? WaitEnd.Continues : WaitEnd.NeedsFewer;
        var lack = new CoordinatorEvent.WaitingForNodes(nodes, 6);
        Assert.Equal(new CoordinatorWait(CoordinatorPhase.Gathering, lack, Patience, then), coordinator.Machine.WaitAt(coordinator.Now));

        coordinator.PassDeadline();
        Assert.Equal(after, coordinator.Machine.Phase);
        Assert.Null(coordinator.Machine.WaitAt(coordinator.Now).Deadline);
    }

    [Fact]
    public void Gathering_WithAnExpectedSite_StatesTheEndOfBothWaits()
    {
        var coordinator = new CoordinatorUnderTest(Rules);
        coordinator.Step(new CoordinatorInput.SitesExpected(new ValueList<string>(["slow"]), TimeSpan.FromMinutes(10)));
        coordinator.ArriveAll(4);
        var stated = coordinator.Machine.WaitAt(coordinator.Now).Deadline;

        coordinator.PassDeadline();
        Assert.Equal(stated, coordinator.Machine.WaitAt(coordinator.Now).Deadline);
        coordinator.PassDeadline();

        Assert.Equal(CoordinatorPhase.Electing, coordinator.Machine.Phase);
        Assert.Equal(stated, coordinator.Now);
    }

    [Fact]
    public void Resumed_WithoutAFixedParty_NamesItAndEndsAtPartyDeadline()
    {
        var rules = Rules with { OnPartyLost = PartyLossPolicy.Wait, GathersOnResume = true, PartyDeadline = TimeSpan.FromHours(1) };
        var parties = new PartyRecord(new([new RecordedParty(Some.Node(1), "north")])) { IsFixed = true };
        var progress = new Standing(new Term(1), new Round(1), 0, Some.Hash("model"), 0.5).Under(rules);
        var machine = new CoordinatorMachine(rules, progress with { Parties = parties }, entropy: 1);
        machine.Step(new CoordinatorInput.Tick(), TimeSpan.Zero, []);

        var wait = machine.WaitAt(TimeSpan.Zero);

        Assert.Equal(Some.Node(1), Assert.Single(Assert.IsType<CoordinatorEvent.WaitingForParties>(wait.Lack).Missing));
        Assert.Equal((rules.PartyDeadline, WaitEnd.Ends), (wait.Deadline, wait.Then));
        machine.Step(new CoordinatorInput.Tick(), rules.PartyDeadline, []);
        Assert.Equal(CoordinatorPhase.Finished, machine.Phase);
    }
}
