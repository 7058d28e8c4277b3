namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>A server that is stopped comes back: its nodes are told so, and an open round may have time to finish.</summary>
public class StopTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly CoordinatorUnderTest _coordinator = new(Some.Rules());

    [Fact]
    public void StopRequested_BetweenRounds_SuspendsTheRunAtOnce()
    {
        _coordinator.ArriveAll(4);
        var effects = _coordinator.Step(new CoordinatorInput.StopRequested(Patience));
        Assert.Equal("stopped on request", effects.Says<ServerMessage.RunSuspended>().Reason);
        Assert.True(effects.Silent<ServerMessage.RunFinished>());
        Assert.Equal(new CoordinatorEffect.Finish(false, "stopped on request"), effects[^1]);
    }

    [Fact]
    public void StopRequested_WithPatience_LetsTheOpenRoundFinishAndOpensNoOther()
    {
        _coordinator.ToUploading();
        Assert.Empty(_coordinator.Step(new CoordinatorInput.StopRequested(Patience)));
        var effects = _coordinator.CommitOpenRound();
        effects.Says<ServerMessage.RoundCommitted>();
        effects.Says<ServerMessage.RunSuspended>();
        Assert.True(effects.Silent<ServerMessage.RoundOpened>());
    }

    [Fact]
    public void StopRequested_PatienceIsOver_GivesTheRoundUp()
    {
        _coordinator.ToUploading();
        _coordinator.Step(new CoordinatorInput.StopRequested(Patience));
        Assert.Equal(_coordinator.Now + Patience, _coordinator.Machine.NextDeadline);
        var effects = _coordinator.PassDeadline();
        Assert.Equal("the server is stopping", effects.Says<ServerMessage.RoundAborted>().Reason);
        effects.Says<ServerMessage.RunSuspended>();
    }

    [Fact]
    public void StopRequested_Twice_TheEarliestEndCounts()
    {
        _coordinator.ToUploading();
        _coordinator.Step(new CoordinatorInput.StopRequested(Patience));
        _coordinator.Step(new CoordinatorInput.StopRequested(2 * Patience));
        Assert.Equal(_coordinator.Now + Patience, _coordinator.Machine.NextDeadline);
        _coordinator.Step(new CoordinatorInput.StopRequested()).Says<ServerMessage.RunSuspended>();
    }

    [Fact]
    public void StopRequested_WhileTheLastRoundCommits_FinishesTheRun()
    {
        var last = new CoordinatorUnderTest(Some.Rules(rounds: 1));
        last.ToCommitting();
        last.Step(new CoordinatorInput.StopRequested(Patience));
        Assert.True(last.CommitDone().Says<ServerMessage.RunFinished>().Succeeded);
    }
}
