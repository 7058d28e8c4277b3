using DemoFl.Coordinator.Reports;

namespace DemoFl.Jobs.Tests;

[Slow]
public sealed class EvaluationTests
{
    [Theory]
    [InlineData(MetricSource.Validation, "rounds=4", 4, 2, 1)]
    [InlineData(MetricSource.Validation, "rounds=2", 2, 2, 1)]
    [InlineData(MetricSource.Validation, "patience=2", 5, 2, 1)]
    [InlineData(MetricSource.Training, "rounds=4", 4, 4, 1)]
    [InlineData(MetricSource.Training, "rounds=5 evaluate-every=2", 5, 2, 3)]
    [InlineData(MetricSource.Training, "patience=2", 4, 2, 4)]
    [InlineData(MetricSource.Training, "patience=2 layout=plain", 4, 2, 4)]
    [InlineData(MetricSource.Validation, "rounds=3 metrics=dice best-by=dice", 3, 3, 1)]
    [InlineData(MetricSource.Validation, "rounds=3 metrics=dice best-by=min:dice", 3, 0, 1)]
    internal async Task Run_PartiesValidate_KeepsTheModelThatWasBest(
        MetricSource source,
        string settings,
        int rounds,
        int best,
        int evaluations
    )
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, settings.Split(' ')));

        var report = await RunAsync(federation, source, validators: 3);

        Assert.Equal((rounds, evaluations, rounds), (report.Rounds.Count, report.Evaluations.Count, report.Evaluations[^1].TrainingRounds));
        Assert.Equal(rounds, federation.CommittedModel()[0], 1e-4);
        Assert.Equal(best, Safetensors.Read(report.Best!).Values[0], 1e-4);
        Assert.Equal(best == 0 ? 0 : report.Rounds[best - 1].Round, report.BestRound);
    }

    [Fact]
    public async Task Run_TrainersDoNotSayWhatTheyMeasure_RanksTheReceivedModel()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rounds=4"));

        var report = await RunAsync(federation, MetricSource.Unspecified, validators: 0);

        Assert.Equal(2, Safetensors.Read(report.Best!).Values[0], 1e-4);
        Assert.Empty(federation.Events.All.OfType<CoordinatorEvent.Aborted>());
    }

    [Fact]
    public async Task Run_NamedMetrics_ArePooledAndNothingElseIsShown()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rounds=1", "metrics=dice"));

        var report = await RunAsync(federation, MetricSource.Validation, validators: 3);

        var final = Assert.Single(report.Evaluations);
        Assert.Equal("dice", Assert.Single(final.Metrics!).Key);
        Assert.Equal(3.0 / 60, final.Metrics!["dice"], 1e-6);
        Assert.Equal(1, final.Loss!.Value / ValidatingTrainer.LossUnit, 1e-5);
        Assert.Equal((60UL, null, null), (final.Examples, final.Accuracy, report.Rounds[0].TrainingAccuracy));
        Assert.DoesNotContain("accuracy", MetricText.OfRound(Assert.Single(federation.Reports.All)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_FewerValidatorsThanKMin_RevealsNoEvaluationAndSucceeds()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rounds=2", "evaluate-every=1", "metrics=dice"));

        var report = await RunAsync(federation, MetricSource.Training, validators: 2);

        Assert.Equal((2, 0), (report.Rounds.Count, report.Evaluations.Count));
        Assert.EndsWith("the parties did not evaluate the final model", report.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_ServerCrashesAfterTheBestRound_KeepsItsPatience()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "patience=2", "config={warmup: 3}"));
        var crash = federation.StrikeServerAsync(new Round(7), RoundStage.Closing);
        var members = federation.JoinAll(Enumerable.Range(1, 3).Select(count => new ValidatingTrainer(count, MetricSource.Training, true)));
        await crash;

        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        var plans = members[0].Specs.All.Where(s => s.Purpose == RoundPurpose.Update).Select(s => s.Details!).ToArray();
        Assert.Equal([1, 2, 3, 4, 4], plans.Select(p => p.Index));
        Assert.All(plans, p => Assert.Equal((10, """{"warmup":3}"""), (p.Rounds, p.Config)));
        Assert.Equal(2, Safetensors.Read(federation.RunFile("best.safetensors")).Values[0], 1e-4);
    }

    private static async Task<RunReport> RunAsync(Federation federation, MetricSource source, int validators)
    {
        federation.JoinAll(Enumerable.Range(1, 3).Select(party => new ValidatingTrainer(10 * party, source, party <= validators)));
        await federation.CompleteAsync();
        return RunReport.Read(federation.RunFile(RunReport.FileName))!;
    }
}
