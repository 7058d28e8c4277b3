using DemoFl.Coordinator.Reports;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests.Contributors;

/// <summary>Figures are averaged or ranked only if the same parties have measured them in the same way.</summary>
[Slow]
public sealed class LikeWithLikeTests
{
    private const int Rounds = 6;

    [Theory]
    [InlineData("patience=1")]
    [InlineData("best-by=loss")]
    public async Task Run_SamplesSitesOfUnlikeLoss_RanksByAllOfThem(string key)
    {
        var report = await RunAsync(6, site => new Site(site == 0 ? 100 : 0), "fraction=0.5", key);

        Assert.Equal(Enumerable.Range(1, Rounds), report.Evaluations.Select(row => row.TrainingRounds));
        Assert.All(report.Evaluations, row => Assert.Equal((100.0 / 6) + Rounds - row.TrainingRounds, row.Loss!.Value, 1e-4));
        Assert.Equal(report.Rounds[^1].Round, report.BestRound);
        Assert.Empty(report.Warnings);
    }

    [Fact]
    public async Task Run_SamplesSitesAndGetsWorse_StillStopsEarly()
    {
        var report = await RunAsync(6, site => new Site(site) { BestAt = 2 }, "fraction=0.5", "patience=1");

        Assert.Equal((3, report.Rounds[1].Round), (report.Rounds.Count, report.BestRound!.Value));
    }

    [Fact]
    public async Task Run_SamplesSitesWithoutValidationData_ContinuesAndWarns()
    {
        var report = await RunAsync(6, site => new Site(site == 0 ? 100 : 0) { HasValidationData = false }, "fraction=0.5", "patience=1");

        Assert.Equal(Rounds, report.Rounds.Count);
        Assert.Equal(["ranked-by-sample"], WarningsOf(report));
    }

    [Theory]
    [InlineData(false, "ranked-by-sample")]
    [InlineData(true)]
    public async Task Run_AnEasySampleReachesTheTarget_WarnsUnlessAllEvaluate(bool validates, params string[] codes)
    {
        var report = await RunAsync(
            6,
            site => new Site(site == 0 ? 100 : 0) { HasValidationData = validates },
            "fraction=0.5",
            "stop-loss=6.5"
        );

        Assert.Equal(codes, WarningsOf(report));
        Assert.Equal(codes is [], report.Reason == $"{Rounds} rounds committed");
    }

    [Fact]
    public async Task Run_LosesItsEasiestSite_DoesNotStopForThatAndCountsTheJobsRounds()
    {
        string[] keys = ["patience=1", "evaluate-every=1", "stop-loss=0.001", "on-party-lost=continue"];
        var report = await RunAsync(4, site => site == 0 ? new Site(0) { FailsFrom = 4 } : new Site(100), keys);

        Assert.Equal(Rounds, report.Rounds.Count);
        Assert.Contains("ranked-by-other-parties", WarningsOf(report));
        Assert.Contains($"dropped from rounds 4 to {Rounds}:", Assert.Single(report.Dropped).Describe(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fraction=0.5", null, "ranked-by-sample")]
    [InlineData("fraction=1", 4, "ranked-by-other-parties")]
    [InlineData("fraction=1", null)]
    public async Task Run_WithoutPatienceOrBestBy_NotesABestModelAmongUnlikeFigures(string key, int? failsFrom, params string[] codes)
    {
        var report = await RunAsync(6, site => new Site(site) { HasValidationData = false, FailsFrom = site == 0 ? failsFrom : null }, key);

        Assert.Equal(codes, report.Diagnostics.Where(found => found is { Subject: "best", IsWarning: false }).Select(found => found.Code));
    }

    [Fact]
    public async Task Run_SamplesSitesAndAllEvaluateTheFinalModel_SaysNothingOfRanking()
    {
        var report = await RunAsync(6, site => new Site(site), "fraction=0.5");

        Assert.DoesNotContain(report.Diagnostics, found => found.Code == "ranked-by-sample");
    }

    [Theory]
    [InlineData(1, "figures-mixed")]
    [InlineData(3)]
    public async Task Run_OnlySomeSitesValidate_HasNoMeanOfBothKindsOfLoss(int validators, params string[] codes)
    {
        var report = await RunAsync(4, site => new Site(0) { HasValidationData = site < validators });

        Assert.All(report.Rounds, row => Assert.Null(row.TrainingLoss));
        Assert.Equal(codes, WarningsOf(report).Except(["party-dropped"]));
    }

    [Fact]
    public async Task Run_ASiteTrainsButCannotValidate_IsOnlyLeftOutOfTheEvaluation()
    {
        var report = await RunAsync(4, site => new Site(0) { HasValidationData = site < 3 }, "on-party-lost=continue");

        Assert.Equal(["validation-data-missing"], WarningsOf(report));
    }

    [Theory]
    [InlineData("stop-loss=0.5", 2)]
    [InlineData("best-by=loss", Rounds)]
    public async Task Run_OnlySomeSitesValidateInTraining_DecidesByEvaluationRounds(string key, int rounds)
    {
        var report = await RunAsync(3, site => new Site(0) { BestAt = 2, ValidatesInTraining = site > 0 }, key);

        Assert.Equal((rounds, report.Rounds[1].Round), (report.Rounds.Count, report.BestRound!.Value));
        Assert.Empty(report.Warnings);
    }

    [Theory]
    [InlineData(80, null, "accuracy-unit-ambiguous")]
    [InlineData(0.8, 0.6)]
    public async Task Run_OneSiteReportsPercent_HasNoAccuracy(double accuracy, double? mean, params string[] codes)
    {
        var report = await RunAsync(3, site => new Site(0) { Accuracy = site == 0 ? accuracy : 0.5 });

        Assert.Equal(codes, WarningsOf(report));
        Assert.Equal(mean, report.Evaluations[^1].Accuracy is { } found ? Math.Round(found, 6) : null);
    }

    [Theory]
    [InlineData("best-by=accuracy")]
    [InlineData("stop-accuracy=0.99")]
    public async Task Run_DecidesByAccuraciesInMixedUnits_IsRefused(string key)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "parties=3", $"rounds={Rounds}", key));
        federation.JoinAll([.. Enumerable.Range(0, 3).Select(site => new Site(0) { Accuracy = site == 0 ? 80 : 0.5 })]);

        string outcome = await federation.FinishAsync(succeeded: false);

        Assert.Contains("in percent from 1 of the parties, and as a fraction from 2", outcome, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1.4, "best-by=accuracy")]
    [InlineData(80, "best-by=loss")]
    public async Task Run_AccuraciesMayAllBeInPercentOrDecideNothing_IsNotRefused(double accuracy, string key)
    {
        var report = await RunAsync(3, site => new Site(0) { Accuracy = site == 0 ? accuracy : 0.5 }, key);

        Assert.Equal(Rounds, report.Rounds.Count);
    }

    [Fact]
    public async Task Run_ASiteHasLostItsLocalTensors_TellsTheAnalyst()
    {
        var report = await RunAsync(3, site => new Site(0) { UntrainedIn = site == 0 ? 3 : null });

        Assert.StartsWith("in round 3, 1 of 3 parties validated", Assert.Single(report.Warnings), StringComparison.OrdinalIgnoreCase);
        Assert.All(report.Rounds, row => Assert.True(row.IsValidation));
    }

    private static string[] WarningsOf(RunReport report) =>
        [.. report.Diagnostics.Where(found => found.IsWarning).Select(found => found.Code)];

    private static async Task<RunReport> RunAsync(int sites, Func<int, Site> site, params string[] settings)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, [$"parties={sites}", $"rounds={Rounds}", .. settings]));
        federation.JoinAll([.. Enumerable.Range(0, sites).Select(site)]);
        await federation.CompleteAsync();
        return RunReport.Read(federation.RunFile(RunReport.FileName))!;
    }

    /// <summary>Adds 1 to the first weight in every round. Its loss is an offset plus that weight's distance from the best.</summary>
    private sealed class Site(double offset) : ITrainer, IValidator
    {
        public bool HasValidationData { get; init; } = true;

        public bool ValidatesInTraining { get; init; } = true;

        public int BestAt { get; init; } = Rounds;

        public int? FailsFrom { get; init; }

        public int? UntrainedIn { get; init; }

        public double Accuracy { get; init; }

        public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult<string?>(null);

        public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
        {
            var received = Measure(parameters.Span[0], spec);
            parameters.Span[0]++;
            var source = HasValidationData && ValidatesInTraining ? MetricSource.Validation : MetricSource.Training;
            return Task.FromResult(received with { Source = source });
        }

        public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
            Task.FromResult(Measure(parameters.Span[0], spec));

        private TrainingResult Measure(float weight, RoundSpec spec)
        {
            if (spec.Details!.Index >= FailsFrom)
            {
                throw new InvalidDataException("out of memory");
            }

            return new TrainingResult(10, 10 * (offset + Math.Abs(weight - BestAt)), 0, 10)
            {
                AccuracyRemainder = 10 * Accuracy,
                HasUntrainedLocal = spec.Details.Index == UntrainedIn,
            };
        }
    }
}
