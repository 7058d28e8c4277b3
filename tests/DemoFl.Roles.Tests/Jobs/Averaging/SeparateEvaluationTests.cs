using DemoFl.Coordinator.Reports;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests;

/// <summary>Trainers that measure their training in one call and validate in another, as Flower clients do.</summary>
public sealed class SeparateEvaluationTests
{
    private const string Median = "rule=median layout=plain";

    [Theory]
    [InlineData("best-by=accuracy", 5, 5, 2)]
    [InlineData("best-by=loss", 5, 5, 2)]
    [InlineData("metrics=mae best-by=mae", 5, 5, 2)]
    [InlineData("stop-loss=0.5", 2, 2, 2)]
    [InlineData("stop-accuracy=0.95", 2, 2, 2)]
    [InlineData("stop-loss=0.5 evaluate-every=2", 2, 1, 2)]
    [InlineData("metrics=drift best-by=min:drift patience=2", 3, 3, 1)]
    [InlineData($"{Median} best-by=accuracy", 5, 5, 2)]
    [InlineData(Median, 5, 1, 5)]
    [InlineData("lr=0.1", 5, 1, 5)]
    public async Task Run_DecidesByFigures_EvaluatesEachModel(string settings, int rounds, int evaluations, int best)
    {
        var (report, bestWeight) = await RunAsync(settings, new Site());

        Assert.Equal((rounds, evaluations), (report.Rounds.Count, report.Evaluations.Count));
        Assert.All(report.Evaluations, row => Assert.Equal(Math.Abs(row.TrainingRounds - 2), row.Loss!.Value, 1e-4));
        Assert.Equal(best, bestWeight, 1e-4);
        Assert.Empty(report.Warnings);
    }

    [Theory]
    [InlineData("stop-loss=0.5", 2)]
    [InlineData("metrics=mae best-by=mae", 5)]
    public async Task Run_TrainingValidatesTooLateOrTooLittle_EvaluatesEachModel(string settings, int rounds)
    {
        var (report, bestWeight) = await RunAsync(settings, new Site { ValidatesInTraining = true });

        Assert.Equal(rounds, report.Rounds.Count);
        Assert.Equal(2, bestWeight, 1e-4);
    }

    [Fact]
    public async Task Run_ServerCrashesAfterALowTrainingLoss_DoesNotStopForIt()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rounds=5", "stop-loss=0.5"));
        var crash = federation.StrikeServerAsync(new Round(2), RoundStage.Closing);
        federation.JoinAll(Enumerable.Repeat(new Site(), 3));
        await crash;

        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        Assert.Equal(2, federation.CommittedModel()[0], 1e-4);
    }

    [Theory]
    [InlineData("metrics=drift,mae")]
    [InlineData("metrics=drift,mae layout=plain")]
    [InlineData("metrics=drift,mae,typo", "typo")]
    public async Task Run_OnlyTrainingReportsAMetric_HasEachWhereItIsMeasured(string settings, params string[] warned)
    {
        var (report, _) = await RunAsync(settings, new Site());

        var final = Assert.Single(report.Evaluations);
        Assert.Equal((3, 3), (final.Loss!.Value, final.Metrics!["mae"]));
        Assert.Equal([1.0, 2, 3, 4, 5], report.Rounds.Select(row => Math.Round(row.Metrics!["drift"], 4)));
        Assert.Equal(warned, report.Diagnostics.Where(found => found.IsWarning).Select(found => found.Subject));
    }

    [Fact]
    public async Task Run_GroupMedian_SaysThatNobodyEvaluates()
    {
        var (report, _) = await RunAsync("rule=group-median:3 parties=9 rounds=2", new Site(), parties: 9);

        Assert.Equal(["evaluation-skipped"], report.Diagnostics.Where(found => found.IsWarning).Select(found => found.Code));
        Assert.Empty(report.Evaluations);
    }

    [Fact]
    public async Task Run_GroupMedianWithBestBy_IsRefused()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rule=group-median:3", "parties=9", "best-by=accuracy"));
        federation.JoinAll(Enumerable.Repeat(new Site(), 9));

        await federation.FinishAsync(succeeded: false);

        var report = RunReport.Read(federation.RunFile(RunReport.FileName))!;
        Assert.Contains("Leave best-by and patience out", report.Reason, StringComparison.Ordinal);
    }

    private static async Task<(RunReport Report, double BestWeight)> RunAsync(string settings, Site site, int parties = 3)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, ["rounds=5", .. settings.Split(' ')]));
        federation.JoinAll(Enumerable.Repeat(site, parties));
        await federation.CompleteAsync();
        var report = RunReport.Read(federation.RunFile(RunReport.FileName))!;
        return (report, report.Best is { } best ? Safetensors.Read(best).Values[0] : double.NaN);
    }

    /// <summary>Adds 1 to the first weight in every round. Round 2 validates best, and training always looks perfect.</summary>
    private sealed class Site : ITrainer, IValidator
    {
        public bool HasValidationData => true;

        public bool ValidatesInTraining { get; init; }

        public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult<string?>(null);

        public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
        {
            var ofTraining = new TrainingResult(10, 0, 10, 10) { Source = MetricSource.Training };
            var result = ValidatesInTraining ? Validate(parameters.Span[0]) : ofTraining;
            parameters.Span[0]++;
            return Task.FromResult(result with { Metrics = new([new MetricSum("drift", parameters.Span[0], 1)]) });
        }

        public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
            Task.FromResult(Validate(parameters.Span[0]));

        private static TrainingResult Validate(float weight)
        {
            int error = (int)Math.Round(Math.Abs(weight - 2));
            return new TrainingResult(10, 10 * error, 10 - error, 10)
            {
                Source = MetricSource.Validation,
                Metrics = new([new MetricSum("mae", 10 * error, 10)]),
            };
        }
    }
}
