namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>An evaluation round does not count towards the job's rounds, and never fails or stalls a run.</summary>
public class EvaluationRoundTests
{
    private static readonly CoordinatorRules OneRound = ExactRun.Rules(rounds: 1, evaluateEvery: 1);

    private static readonly Standing Trained = new(new Term(1), new Round(1), 1, Some.Hash("model"), 0.5)
    {
        History = new TrainingHistory(IsExact: true) { Limits = ExactRun.Limits },
    };

    [Fact]
    public void Commit_Evaluation_DoesNotCount()
    {
        var run = new ExactRun(OneRound with { Rounds = 2 }, Trained).Start();
        Assert.Equal(1, run.Commit().Reports<CoordinatorEvent.Evaluated>().Index);
        Assert.Equal((3ul, RoundPurpose.Update), run.Open);
        Assert.Equal(1, run.Coordinator.Machine.CommittedRounds);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 3)]
    [InlineData(20, 3)]
    public void Abort_EveryAttempt_SkipsTheEvaluation(int maxAborts, int attempts)
    {
        var run = new ExactRun(OneRound with { MaxConsecutiveAborts = maxAborts }, Trained).Start();
        for (int attempt = 1; attempt < attempts; attempt++)
        {
            run.Fail();
        }

        AssertSkipped(run.Fail());
    }

    [Fact]
    public void Declined_ByTooManyParties_SkipsTheEvaluationAtOnce()
    {
        var run = new ExactRun(OneRound, Trained).Start();
        var declined = new NodeMessage.Declined(run.Spec.Round, "this party has no validation data");
        AssertSkipped([.. run.Coordinator.Parties.SelectMany(party => run.Coordinator.Say(party, declined))]);
    }

    [Fact]
    public void Deadline_LeaderIgnoredTheParties_RepeatsTheEvaluation()
    {
        var run = new ExactRun(OneRound, Trained).Start();
        var coordinator = run.Coordinator;
        foreach (int party in coordinator.Parties)
        {
            coordinator.Answer(coordinator.Say(party, new NodeMessage.HolderSilent(run.Spec.Round, new Slot(0))).Beats());
        }

        Assert.Contains("k_min", coordinator.PassDeadline().Says<ServerMessage.RoundAborted>().Reason, StringComparison.Ordinal);
        run.Elect();
        Assert.Equal((3ul, RoundPurpose.Evaluation), run.Open);
    }

    [Fact]
    public void Restart_NodesHaveFinished_SkipsTheFinalEvaluationAfterTheUploadDeadline()
    {
        var coordinator = new ExactRun(OneRound, Trained).Coordinator;
        Assert.True(coordinator.PassDeadline().Silent<ServerMessage.RunFinished>());
        AssertSkipped(coordinator.PassDeadline());
        Assert.Equal(OneRound.UploadDeadline, coordinator.Now);
    }

    [Fact]
    public void Restart_NodesReturnLate_GetTheWholeUploadDeadline()
    {
        var run = new ExactRun(OneRound, Trained);
        run.Coordinator.Tick();
        run.Coordinator.Wait(OneRound.UploadDeadline / 2);
        run.Start();
        Assert.Equal(run.Coordinator.Now + OneRound.UploadDeadline, run.Coordinator.Machine.NextDeadline);
        Assert.Equal(1, run.Commit().Reports<CoordinatorEvent.Evaluated>().Index);
    }

    private static void AssertSkipped(List<CoordinatorEffect> effects)
    {
        var finished = effects.Says<ServerMessage.RunFinished>();
        Assert.True(finished.Succeeded, finished.Reason);
        Assert.EndsWith("the parties did not evaluate the final model", finished.Reason, StringComparison.Ordinal);
    }
}
