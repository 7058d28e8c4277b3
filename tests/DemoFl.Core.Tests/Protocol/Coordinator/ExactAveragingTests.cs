namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Calibration and overflows.</summary>
public class ExactAveragingTests
{
    [Fact]
    public void Start_NewRun_CalibratesInRoundZeroAndTrainsInRoundOne()
    {
        var run = new ExactRun(ExactRun.Rules()).Start();
        Assert.Equal((0ul, RoundPurpose.Calibration), run.Open);

        Assert.Equal(default, run.Rescale().Reports<CoordinatorEvent.Calibrated>().Round);

        Assert.Equal((1ul, RoundPurpose.Update), run.Open);
        Assert.Equal((1, ExactRun.Limits, 0), (run.Spec.Details!.Index, run.Spec.Details.Limits, run.Coordinator.Machine.CommittedRounds));
    }

    [Fact]
    public void Start_AfterAJournaledTerm_DoesNotUseRoundZero()
    {
        var run = new ExactRun(ExactRun.Rules(), new Standing(new Term(1), default, 0, Some.Hash("model"), 0.5)).Start();
        Assert.Equal((1ul, RoundPurpose.Calibration), run.Open);
    }

    [Fact]
    public void Calibration_AfterAbortedOnes_EndsTheSeriesOfAborts()
    {
        var run = new ExactRun(ExactRun.Rules()).Start();
        run.Fail();
        run.Fail();
        Assert.Equal((2ul, RoundPurpose.Calibration), run.Open);
        run.Rescale();

        Assert.True(run.Fail().Silent<ServerMessage.RunFinished>());
        Assert.Equal(ExactRun.Limits, run.Spec.Details!.Limits);
    }

    [Fact]
    public void Rescaled_FractionOfTheParties_KeepsTheDrawUntilACommit()
    {
        var run = new ExactRun(ExactRun.Rules() with { MinimumNodes = 20, Fraction = 0.25 }).Start();
        int[] drawn = run.Coordinator.Parties;
        run.Rescale();
        Assert.Equal(drawn, run.Coordinator.Parties);

        var wider = new ValueList<int>([9, -2]);
        Assert.True(run.Rescale(wider).Reports<CoordinatorEvent.Aborted>().IsOverflow);
        Assert.Equal((new Round(2), 1, wider), (run.Spec.Round, run.Spec.Details!.Index, run.Spec.Details.Limits));
        Assert.Equal(drawn, run.Coordinator.Parties);

        run.Commit();
        Assert.NotEqual(drawn, run.Coordinator.Parties);
    }

    [Fact]
    public void Abort_RepeatableRun_KeepsTheDrawForThreeAttempts()
    {
        var rules = ExactRun.Rules() with { MinimumNodes = 20, Fraction = 0.25, MaxConsecutiveAborts = 20 };
        var run = new ExactRun(rules with { Training = rules.Training with { IsRepeatable = true } }).Start();
        int[] drawn = run.Coordinator.Parties;
        for (int attempt = 1; attempt <= 3; attempt++)
        {
            Assert.Equal(drawn, run.Coordinator.Parties);
            run.Fail();
        }

        Assert.NotEqual(drawn, run.Coordinator.Parties);
    }

    [Fact]
    public void Rescaled_EveryRoundOverflows_FailsTheRun()
    {
        var run = new ExactRun(ExactRun.Rules()).Start();
        run.Rescale();
        run.Rescale();
        run.Rescale();
        Assert.False(run.Rescale().Says<ServerMessage.RunFinished>().Succeeded);
    }
}
