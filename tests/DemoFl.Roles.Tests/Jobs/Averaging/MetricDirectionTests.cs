using DemoFl.Coordinator.Reports;

namespace DemoFl.Jobs.Tests;

[Slow]
public sealed class MetricDirectionTests
{
    [Theory]
    [InlineData("Lower", "mae MAE val_mae valMAE mse RMSE nrmse rmsle sMAPE mean_absolute_error MeanSquaredError top1_err error-rate L1")]
    [InlineData("Lower", "dice_loss logloss val.loss nll neg_log_likelihood cross_entropy perplexity brier_score wer HD95 ece")]
    [InlineData("Lower", "false_negative_rate falseNegativeRate kl_div poisson_deviance edit_distance one_minus_dice")]
    [InlineData("Higher", "dice f1 roc_auc mIoU top5_acc r2 neg_mean_squared_error brier_skill_score error_recall error_free neg_recall")]
    [InlineData("Higher", "d2_absolute_error_score explained_deviance log_likelihood")]
    [InlineData("Unknown", "gap score cancer power gloss terrain")]
    public void DirectionOf_UsualSpellings_AreRecognised(string direction, string names) =>
        Assert.All(names.Split(' '), name => Assert.Equal(direction, $"{MetricNames.DirectionOf(name)}"));

    [Theory]
    [InlineData("mae", -1, 3)]
    [InlineData("mae_reward", -1, 1)]
    [InlineData("min:gap", -1, 3)]
    [InlineData("max:gap", -1, 1)]
    [InlineData("gap_reward", -1, 1)]
    [InlineData("recall", -1, 1)]
    [InlineData("gap", 1, 3)]
    public async Task Run_MetricMovesWhileTheLossFalls_KeepsTheBest(string bestBy, int slope, int best)
    {
        using var folder = new TemporaryFolder();

        var report = await RunAsync(JobOf(bestBy, "rounds=3"), folder["run"], slope);

        Assert.Equal(best, Safetensors.Read(report.Best!).Values[0], 1e-4);
    }

    [Fact]
    public async Task Run_UnknownMetricFallsWithTheLoss_IsRefused()
    {
        await using var federation = await Federation.StartAsync(JobOf("gap", "rounds=3"));
        federation.JoinAll(TrainersOf(slope: -1));

        string outcome = await federation.FinishAsync(succeeded: false);

        Assert.Matches("Set best-by to min:gap.*start a new run", outcome);
    }

    [Fact]
    public async Task Run_UnknownMetricFallsOnlyOnce_IsMaximised()
    {
        using var folder = new TemporaryFolder();

        var report = await RunAsync(JobOf("gap", "rounds=2"), folder["run"], slope: -1);

        Assert.Equal(1, Safetensors.Read(report.Best!).Values[0], 1e-4);
    }

    [Fact]
    public async Task Resume_RunThatMaximisedAnError_MinimisesItFromThenOn()
    {
        using var folder = new TemporaryFolder();
        var job = JobOf("mae", "rounds=5", "patience=2");
        var maximising = job.Rules.Options! with { Minimises = false, IsDirectionInferred = false };
        await RunAsync(job with { Rules = job.Rules with { Options = maximising } }, folder["run"], slope: -1);

        Assert.Equal(5UL, (await RunAsync(job, folder["run"], slope: -1)).BestRound);
        Assert.Equal(6UL, (await RunAsync(job with { Rules = job.Rules with { Rounds = 6 } }, folder["run"], slope: -1)).BestRound);
    }

    private static Job JobOf(string bestBy, params string[] settings) =>
        ExternalJob.Of(1, [$"metrics={bestBy.Split(':')[^1]}", $"best-by={bestBy}", .. settings]);

    private static async Task<RunReport> RunAsync(Job job, string folder, int slope)
    {
        await using var federation = await Federation.StartAsync(job, s => s with { Folder = folder, Resume = Directory.Exists(folder) });
        federation.JoinAll(TrainersOf(slope));
        await federation.CompleteAsync();
        return RunReport.Read(Path.Combine(folder, RunReport.FileName))!;
    }

    private static IEnumerable<StubTrainer> TrainersOf(int slope)
    {
        return Enumerable.Range(0, 3).Select(_ => new StubTrainer(TrainAsync));

        Task<TrainingResult> TrainAsync(RoundSpec spec, Memory<float> model, CancellationToken cancellation)
        {
            float weight = ++model.Span[0];
            var metric = new MetricSum(spec.Details!.Metrics[0], 10 + (slope * weight), 1);
            return Task.FromResult(new TrainingResult(1, 10 - weight, 0, 1) { Source = MetricSource.Training, Metrics = new([metric]) });
        }
    }
}
