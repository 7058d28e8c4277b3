namespace DemoFl.Protocol.Tests;

/// <summary>Custom trainers in a job that selects L-BFGS.</summary>
public sealed class SgdFallbackTests
{
    private readonly ExactRun _run = new ExactRun(
        ExactRun.Rules(rounds: 200) with
        {
            Options = new TrainingOptions(ExactRun.Limits.Count) { IsLbfgs = true, SgdRounds = 10 },
        }
    ).Start();

    [Fact]
    public void Arrive_BeforeTheFirstGradientRound_FallsBackToSgd()
    {
        _run.Arrive(4, isSgdOnly: true);

        string reason = _run.Rescale().Reports<CoordinatorEvent.SgdFallback>().Reason;
        Assert.EndsWith("node-04 has a custom trainer", reason, StringComparison.Ordinal);
        Assert.True(_run.Spec.Details is { IsGradient: false, IsExact: true, Rounds: 10 });
        _run.Commit();
        Assert.Equal(5, _run.Coordinator.Machine.Nodes.Present);
    }

    [Fact]
    public void Arrive_DuringOrAfterTheFirstGradientRound_IsRejected()
    {
        _run.Rescale();
        _run.Arrive(4, isSgdOnly: true);
        _run.Coordinator.Keyed(4);

        Assert.Equal("node-04", _run.Commit().Reports<CoordinatorEvent.TurnedAway>().Name);
        Assert.DoesNotContain(Some.Node(4), _run.Spec.Participants);

        _run.Arrive(5, isSgdOnly: true);
        Assert.Equal(4, _run.Coordinator.Machine.Nodes.Present);
        _run.Commit();
        Assert.True(_run.Spec.Details is { IsGradient: true, Index: 3 });
    }
}
