namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>An operator holds the run between two rounds, and lets it go on.</summary>
public class HoldTests
{
    private readonly CoordinatorUnderTest _coordinator = new(Some.Rules() with { Rounds = 100 });

    [Fact]
    public void Hold_InARound_LetsItFinishAndOpensNoOther()
    {
        _coordinator.ToUploading();
        Assert.Empty(Hold(true));
        var effects = _coordinator.CommitOpenRound();
        Assert.Equal(1, effects.Reports<CoordinatorEvent.Held>().CommittedRounds);
        Assert.True(effects.Silent<ServerMessage.RoundOpened>());
        Assert.Equal(CoordinatorPhase.Held, _coordinator.Machine.Phase);
    }

    [Fact]
    public void GoOn_WhenHeld_OpensTheNextRoundUnderTheSameLeaders()
    {
        ToHeld();
        var opened = Hold(false).Says<ServerMessage.RoundOpened>();
        Assert.Equal((new Round(2), new Term(1)), (opened.Spec.Round, _coordinator.Machine.Term));
    }

    [Fact]
    public void GoOn_InTheRoundThatWasToBeTheLast_ChangesNothing()
    {
        _coordinator.ToUploading();
        Hold(true);
        Assert.Empty(Hold(false));
        _coordinator.CommitOpenRound().Says<ServerMessage.RoundOpened>();
    }

    [Fact]
    public void GoOn_AfterALeaderLeftMeanwhile_ElectsAnotherFirst()
    {
        ToHeld();
        _coordinator.Depart(1);
        Assert.Equal(CoordinatorPhase.Held, _coordinator.Machine.Phase);
        var effects = Hold(false);
        Assert.Equal(new Slot(1), effects.Reports<CoordinatorEvent.LeaderLost>().Slot);
        effects.Says<ServerMessage.ElectionOpened>();
        Assert.True(effects.Silent<ServerMessage.RoundOpened>());
    }

    [Fact]
    public void Hold_BeforeTheFirstRound_AgreesKeysAndWaits()
    {
        Hold(true);
        Assert.Equal(0, _coordinator.ToUploading().Reports<CoordinatorEvent.Held>().CommittedRounds);
        Assert.Equal(new Round(1), Hold(false).Says<ServerMessage.RoundOpened>().Spec.Round);
    }

    [Fact]
    public void StopRequested_WhenHeld_FinishesTheRun()
    {
        ToHeld();
        Assert.False(Assert.Single(_coordinator.Step(new CoordinatorInput.StopRequested()).OfType<CoordinatorEffect.Finish>()).Succeeded);
    }

    private void ToHeld()
    {
        _coordinator.ToUploading();
        Hold(true);
        _coordinator.CommitOpenRound();
    }

    private List<CoordinatorEffect> Hold(bool hold) => _coordinator.Step(new CoordinatorInput.HoldRequested(hold));
}
