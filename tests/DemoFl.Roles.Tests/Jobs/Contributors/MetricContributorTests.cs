using DemoFl.Coordinator.Reports;
using DemoFl.Node;
using DemoFl.Sharing;
using ContributorCount = DemoFl.Protocol.ContributorCount;

namespace DemoFl.Jobs.Tests.Contributors;

/// <summary>A trainer's figure needs k-min contributors, and a model is measured once.</summary>
public sealed class MetricContributorTests
{
    private static readonly TrainingResult Silent = new(10, 0, 0, 0);
    private static readonly TrainingResult Measured = new(10, 5, 7, 10) { Metrics = new([new MetricSum("dice", 1, 4)]) };

    [Slow]
    [Theory]
    [InlineData(2, "averaging=exact", false, false)]
    [InlineData(2, "averaging=clipped", false, false)]
    [InlineData(3, "averaging=exact", true, true)]
    [InlineData(3, "averaging=clipped", false, true)]
    public async Task Run_SomeOfFourPartiesReport_ShowsOnlyCountedFigures(int reporters, string averaging, params bool[] areShown)
    {
        var trainers = Enumerable.Range(0, 4).Select(party => Reporting(party < reporters ? Measured : Silent));

        var report = await RunAsync([.. trainers], "rounds=2", "metrics=dice", averaging);

        (double?, double?, double?) pooled = (0.5, 0.7, 0.25);
        Assert.Equal(
            areShown.Select(isShown => isShown ? pooled : default),
            report.Rounds.Select(row => (row.TrainingLoss, row.TrainingAccuracy, row.Metrics?["dice"]))
        );
        Assert.Equal(reporters < 3 ? 3 : 0, report.Warnings.Count());
        Assert.All(report.Warnings, text => Assert.Contains("withheld", text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, "metric-withheld", true)]
    [InlineData(3, "evaluation-partial", false)]
    [InlineData(4, null, null)]
    public void Sum_SomeOfFourPartiesWithholdAMetric_TellsTheAnalyst(int reporters, string? code, bool? isWarning)
    {
        var (rules, spec) = RoundOf(new() { Shown = new([0, 1, 2]) }, parties: 4);
        var withheld = Measured with { Metrics = new([new MetricSum("dice", 0, 0)]) };
        var sum = SumOf([.. Enumerable.Range(0, 4).Select(party => (spec, party < reporters ? Measured : withheld))]);

        var found = new MetricContributors(rules, spec, sum).Diagnostics.SingleOrDefault(diagnostic => diagnostic.Subject == "dice");

        Assert.Equal(code, found?.Code);
        Assert.Equal(isWarning, found?.IsWarning);
    }

    [Fact]
    public void Sum_AContributorHasLeftSinceTheCount_IsDiscarded()
    {
        var (rules, spec) = RoundOf(new() { Shown = new([0, 1, 2]) });

        var contributors = new MetricContributors(rules, spec, SumOf((spec, Measured), (spec, Measured), (spec, Silent)));

        Assert.Equal(0, TrainingLanes.Of(spec, contributors.Sum).Totals().LossSum);
        Assert.Empty(contributors.Shown);
    }

    /// <summary>A party that overflows sends random counters, of which a few in a hundred look like accuracies in two units.</summary>
    [Fact]
    public void Take_APartyHasOverflowed_AlwaysWidensTheLimits()
    {
        var (rules, asked) = RoundOf(new(), parties: 4);
        var spec = asked with { Details = asked.Details! with { IsExact = true, Limits = new([0]) } };
        var layout = new ParameterLayout([new TensorShape("t0", [2])]);
        var state = new TrainingState(Blob.CopyOf(new float[2]), 0, new ClipState(1, 0), moments: null, judged: null);
        var averaging = new FederatedAveraging(rules, model: null, heldOut: null, layout);
        using var random = new SecureRounding();
        for (int draw = 0; draw < 5000; draw++)
        {
            var vector = new RingVector(RingWidth.Bits32, layout.Length);
            var lanes = new RingVector(RingWidth.Bits64, spec.LaneCount);
            new ExactEncoding(4, layout.Ranges()).Write([0, 0], [100, 0], count: 1, [0], random, dither: null, vector, lanes);

            Assert.Throws<RescaleException>(() => averaging.Take(state, spec, new RoundSum(4, vector, lanes, [])));
        }
    }

    [Slow]
    [Theory]
    [InlineData(2, null, 0)]
    [InlineData(3, 0.25, 1)]
    public async Task Run_AMetricHasCasesAtFewParties_IsCountedInTheEvaluation(int withCases, double? dice, int repeats)
    {
        var withoutCases = Measured with { Metrics = new([new MetricSum("dice", 0, 0)]) };
        var trainers = Enumerable.Range(0, 4).Select(party => new Evaluating(party < withCases ? Measured : withoutCases));

        var report = await RunAsync([.. trainers], "rounds=1", "metrics=dice");

        var row = Assert.Single(report.Evaluations);
        Assert.Equal((2 + repeats, 0.5, dice), ((int)row.Round, row.Loss, row.Metrics?["dice"]));
    }

    [Slow]
    [Fact]
    public async Task Run_TrainersValidate_FillsTheEvaluationsFromTraining()
    {
        var report = await RunAsync(Validating(4), "rounds=5", "evaluate-every=2");

        Assert.Equal([1UL, 2, 3, 4, 5], report.Rounds.Select(row => row.Round));
        Assert.Equal(
            [(3UL, 2, 0.0), (5, 4, 4), (6, 5, 9)],
            report.Evaluations.Select(row => (row.Round, row.TrainingRounds, Math.Round(row.Loss!.Value / ValidatingTrainer.LossUnit, 3)))
        );
        Assert.Empty(report.Warnings);
    }

    [Slow]
    [Theory]
    [InlineData(4, "fraction=0.75")]
    [InlineData(3, "fraction=1")]
    public async Task Run_TrainingValidatesInPart_HasOnlyTheEvaluationRounds(int validators, string setting)
    {
        var report = await RunAsync(Validating(validators), "rounds=3", "evaluate-every=1", setting);

        Assert.Equal([validators, validators, validators], report.Evaluations.Select(row => (int)row.Examples / 10));
        Assert.Equal([validators == 4, false, false], report.Rounds.Select(row => row.TrainingLoss is not null));
    }

    private static ITrainer[] Validating(int validators) =>
        [
            .. from party in Enumerable.Range(0, 4)
            select new ValidatingTrainer(10, party < validators ? MetricSource.Validation : MetricSource.Training, party < validators),
        ];

    private static (CoordinatorRules Rules, RoundSpec Spec) RoundOf(ContributorCount count, int parties = 3)
    {
        var rules = ExternalJob.Of(1).Rules;
        var question = new TrainingQuestion(default, 1, TrainingStage.Training)
        {
            Details = new(RoundPurpose.Update, 1, 1, 1) { Metrics = new(["dice"]), Contributors = count },
        };
        return (rules, (RoundSpec)question.Order(rules, new Round(1), [.. new NodeId[parties]]));
    }

    private static RoundSum SumOf(params (RoundSpec Seen, TrainingResult Result)[] parties)
    {
        var sum = new RingVector(RingWidth.Bits64, parties[0].Seen.LaneCount);
        foreach (var (seen, result) in parties)
        {
            var lanes = new RingVector(RingWidth.Bits64, sum.Length);
            new TrainingLanes(seen, lanes).Write(result, clipped: 0, hasValidationData: false);
            sum.Add(lanes);
        }

        return new RoundSum(parties.Length, null, sum, []);
    }

    private static StubTrainer Reporting(TrainingResult result) =>
        new(
            (_, model, _) =>
            {
                model.Span[0] += StubTrainer.Step;
                return Task.FromResult(result);
            }
        );

    private static async Task<RunReport> RunAsync(ITrainer[] trainers, params string[] settings)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, ["parties=4", .. settings]));
        federation.JoinAll(trainers);
        await federation.CompleteAsync();
        return RunReport.Read(federation.RunFile(RunReport.FileName))!;
    }

    /// <summary>Measures only in evaluation rounds.</summary>
    private sealed class Evaluating(TrainingResult result) : ITrainer, IValidator
    {
        public bool HasValidationData => true;

        public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult<string?>(null);

        public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
            Reporting(Silent).TrainAsync(parameters, spec, cancellation);

        public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
            Task.FromResult(result);
    }
}
