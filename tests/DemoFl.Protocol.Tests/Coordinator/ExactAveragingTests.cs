namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Calibration, overflows and the fallback for legacy nodes.</summary>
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

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Start_LegacyLeaderOrParty_OpensRoundOneWithoutDetails(int legacy)
    {
        var run = new ExactRun(ExactRun.Rules()).Start(legacy);
        Assert.Equal(Some.Spec(parties: 4).Digest, run.Spec.Digest);
        Assert.Equal([0, 1], run.Coordinator.Holders);
    }

    [Fact]
    public void LegacyNode_ArrivesAndLeaves_ClipsMeanwhileAndThenRecalibrates()
    {
        var run = new ExactRun(ExactRun.Rules()).Start();
        run.Arrive(4, isLegacy: true);
        Assert.Equal("node-04", Assert.Single(run.Rescale().Reports<CoordinatorEvent.LegacyNodes>().Names));
        Assert.Null(run.Spec.Details);
        Assert.DoesNotContain(run.Commit(), e => e is CoordinatorEffect.Report { Event: CoordinatorEvent.LegacyNodes });
        Assert.Null(run.Spec.Details);

        run.Coordinator.Depart(4);
        run.Commit();

        Assert.Equal((3ul, RoundPurpose.Calibration), run.Open);
        run.Rescale();
        Assert.Equal((true, 3, ExactRun.Limits), (run.Spec.Details!.IsExact, run.Spec.Details.Index, run.Spec.Details.Limits));
    }
}
