using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Evaluations;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Evaluations;

/// <summary>Both sides of an evaluation's rounds, without a network.</summary>
public sealed class PooledEvaluationTests
{
    private static readonly EvaluationRequest Request = new([new("m", "00", 1)], ["dice"], HasCurves: true, MinRows: 10, Batch: 1, "");

    private EvaluatingSite[] _sites = [];
    private EvaluationState _state = new(EvaluationState.Current, Request) { BySite = SiteRelease.Asked };

    [Fact]
    public async Task Auc_FewScoresBesideALargeTie_CountsTheirOrder()
    {
        // The three events at -1 are too few for a bin, and share that of the tie.
        (uint, double)[] site = [(1, -1), .. Enumerable.Repeat((0u, 0.0), 200), .. Enumerable.Range(0, 12).Select(i => (1u, 5.0 + i))];
        await RunAsync([.. Enumerable.Repeat(ResultOf(site), 3)]);

        Assert.Equal(12.0 / 13, (double)RowOf("AUC")[3]!, 0.002);
        Assert.InRange((36 + (3 * 39.0 / 639)) / 39, (double)RowOf("average precision")[5]!, (double)RowOf("average precision")[6]!);
        Assert.All(_sites, node => Assert.Equal(1, node.Evaluations));
    }

    [Fact]
    public async Task SiteWithOneClass_CountsInThePooledAuc_AndHasNoneOfItsOwn()
    {
        (uint Label, double Score)[][] sites = [Drawn(1), Drawn(2), [.. Drawn(3).Where(example => example.Label == 0)]];
        await RunAsync([.. sites.Select(ResultOf)]);

        var byClass = sites.SelectMany(site => site).ToLookup(example => example.Label, example => example.Score);
        Assert.Equal(byClass[1].Average(high => byClass[0].Average(low => high > low ? 1 : 0)), (double)RowOf("AUC")[3]!, 0.002);
        Assert.Contains(Result.Diagnostics, found => found.Is(EvaluationCodes.SiteHasOneClass));
        var undefined = BySite.Where(row => row[2] is double.NaN).Select(row => $"{row[0]} {row[1]}");
        Assert.Equal(["site-2 AUC", "site-2 calibration slope", "site-2 calibration intercept"], undefined);
    }

    [Fact]
    public async Task SiteWithThreeEvents_WithholdsAllButTheNumbersOfExamples()
    {
        await RunAsync([
            ResultOf(Drawn(1)),
            ResultOf(Drawn(2)),
            ResultOf([.. Drawn(3).Where((example, i) => example.Label == 0 || i < 6)]),
        ]);

        Assert.All(BySite, row => Assert.Equal(row[0] is not "All sites" && row[1] is not "n", row[^1]));
    }

    [Fact]
    public async Task Metric_AtTooFewSites_IsNeverSummed()
    {
        SiteResult[] results = [ResultOf(Drawn(1)), ResultOf(Drawn(2)), ResultOf(Drawn(3)), SiteResult.WithoutExamples(Request)];
        results[0].Figures[2] = default;
        await RunAsync(results);

        Assert.Equal(default, _state.Totals[0][2]);
        Assert.Equal("dice", Assert.Single(Result.Diagnostics, found => found.Is(TrainingCodes.MetricWithheld)).Subject);
        Assert.Contains(Result.Diagnostics, found => found.Is(EvaluationCodes.EvaluationPartial));
    }

    [Theory]
    [InlineData(false, "2 of the 3 sites have validation examples")]
    [InlineData(true, "different numbers of classes")]
    public async Task Census_OfUnfitSites_EndsTheJobBeforeAnySum(bool hasExamples, string reason)
    {
        var threeClasses = ResultOf([(0, 0)]) with { Scores = new([2], [1, 2, 3], areLogits: true) };
        var end = await RunAsync([
            ResultOf(Drawn(1)),
            ResultOf(Drawn(2)),
            hasExamples ? threeClasses : SiteResult.WithoutExamples(Request),
        ]);

        Assert.Contains(reason, end.Reason, StringComparison.Ordinal);
        Assert.Empty(_state.Totals);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public async Task Restart_InMidJob_ContinuesOnlyWithTheSameScores(int seed, bool succeeds)
    {
        var restarted = new EvaluatingSite(2, ResultOf([.. Enumerable.Reverse(Drawn(seed))]), Request.ToJson());
        var end = await RunAsync([ResultOf(Drawn(1)), ResultOf(Drawn(2)), ResultOf(Drawn(3))], restarted);

        Assert.Equal(succeeds, end.Succeeded);
    }

    [Theory]
    [InlineData(0.9, true, 80, 70, 0.8)]
    [InlineData(0.009, false, 0.016, 0.02, 0.015)]
    [InlineData(0, false, 80, 70, 0.5)]
    public async Task Accuracy_InPercentAtSomeSites_HasOneUnit(double first, bool isCount, double second, double third, double mean)
    {
        await RunAsync([WithAccuracy(first, isCount), WithAccuracy(second, false), WithAccuracy(third, false)]);

        Assert.Equal(mean, (double)RowOf("accuracy")[3]!, 1e-9);
        Assert.Equal(mean, BySite.Where(row => row is [not "All sites", "accuracy", ..]).Average(row => (double)row[2]!), 1e-4);
        Assert.Empty(Result.Diagnostics);
    }

    [Fact]
    public async Task Accuracy_InPercentBesideAnUnstatedUnit_IsRefused()
    {
        var end = await RunAsync([WithAccuracy(0.9, false), WithAccuracy(80, false), WithAccuracy(70, false)]);

        Assert.Contains("report a fraction from 0 to 1", end.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UntrainedLocalTensors_AtOneSite_AreCounted()
    {
        await RunAsync([ResultOf(Drawn(1)), ResultOf(Drawn(2)), ResultOf(Drawn(3)) with { HasUntrainedLocal = true }]);

        Assert.Equal(["local-tensors-untrained"], Result.Diagnostics.Select(found => found.Code));
        Assert.All(Result.Diagnostics, found => Assert.StartsWith("At 1 of the 3 sites", found.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Party_AskedForAnotherModelThanAnnounced_Refuses()
    {
        _state = _state with { Request = Request with { Models = [new("m", "01", 1)] } };

        await Assert.ThrowsAsync<NoAnswerException>(() => RunAsync([.. Enumerable.Repeat(ResultOf(Drawn(1)), 3)]));
    }

    [Theory]
    [InlineData(0u, double.NaN, true, "not finite")]
    [InlineData(0u, double.PositiveInfinity, true, "not finite")]
    [InlineData(2u, 0.5, true, "none of the model's classes")]
    [InlineData(0u, 1.5, false, "give them as logits")]
    public void Scores_ThatAreInvalid_AreRefused(uint label, double score, bool isLogit, string reason) =>
        Assert.Contains(
            reason,
            Assert.Throws<NoAnswerException>(() => new ExampleScores([label], [score], isLogit)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Confusion_WithASmallCell_IsTheSameForEachSmallCount()
    {
        foreach (int missed in Enumerable.Range(1, 9))
        {
            var matrix = ConfusionMatrix.Of(
                [
                    [80, 23],
                    [missed, 50 - missed],
                ],
                minRows: 10,
                groups: null
            );
            Assert.Equal([74, 20, 0, 41, 9], matrix.Least.SelectMany(row => row).Append(matrix.Slack));
        }
    }

    [Theory]
    [InlineData(21, 9)]
    [InlineData(30, 0)]
    public void Confusion_WithFewEventsBesideAGroupsEdge_HasRanges(int missed, int slack)
    {
        var groups = new Analytics.Studies.RiskGroups(null!, [], [(100, 20, 0), (100, 50, 0)]);

        Assert.Equal(
            slack,
            ConfusionMatrix
                .Of(
                    [
                        [110, 20],
                        [missed, 70 - missed],
                    ],
                    minRows: 10,
                    groups
                )
                .Slack
        );
    }

    [Fact]
    public void Training_WithAMetricNamedLikeAnAuc_GetsANote()
    {
        var job = JobFile.Read(null, ["metrics=auc,val_AUROC,rocAuc,glaucoma,dice,precision,average_precision"]);

        Assert.Equal(["auc", "val_AUROC", "rocAuc", "average_precision"], job.Task.Diagnostics(job).Select(found => found.Subject));
    }

    [Fact]
    public async Task Curve_LaterAnswers_DoNotHashTheRowsAgain()
    {
        const int Examples = 100_000;
        await RunAsync([ResultOf(Drawn(1)), ResultOf(Drawn(2)), ResultOf(Drawn(3))]);
        var curve = ClassCurve.Of(_state, model: 0, label: 1, sums: null);
        var scores = ResultOf([.. Enumerable.Range(0, Examples).Select(i => ((uint)i % 2, (double)i / Examples))]).Scores;

        long first = AllocatedByAnswer();
        long second = AllocatedByAnswer();

        Assert.InRange(first - second, Examples * sizeof(ulong), long.MaxValue);

        long AllocatedByAnswer()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            curve.Answer(scores);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private IEnumerable<object?[]> BySite => Result.Tables.Single(table => table.Name == "by-site").Rows;

    private TaskResult Result => EvaluationReport.Of(_state);

    private static (uint Label, double Score)[] Drawn(int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, 200).Select(i => ((uint)i % 2, (i % 2) + (3 * random.NextDouble()) - 2))];
    }

    private static SiteResult WithAccuracy(double accuracy, bool isFraction)
    {
        var result = ResultOf(Drawn(1)) with { Unit = AccuracyUnits.Of(200 * accuracy, 200, isFraction) };
        result.Figures[SiteResult.Accuracy] = new(200 * accuracy, 200);
        return result;
    }

    private static SiteResult ResultOf((uint Label, double Score)[] examples) =>
        new(
            [new(1, examples.Length), default, new(1, examples.Length)],
            new ExampleScores([.. examples.Select(e => e.Label)], [.. examples.Select(e => e.Score)], areLogits: true)
        );

    private object?[] RowOf(string measure) => Result.Tables[0].Rows.Single(row => measure.Equals(row[2]));

    private async Task<NextStep.End> RunAsync(SiteResult[] results, EvaluatingSite? restarted = null)
    {
        _sites = [.. results.Select((result, index) => new EvaluatingSite(index, result, Request.ToJson()))];
        var run = new EvaluationRun(EvaluationDeclarations.AuditedCurves.Subject, minSites: null);
        var sites = new DirectSites { ContentAt = (site, state) => _sites[site].Receive(state) };
        foreach (int site in Enumerable.Range(0, _sites.Length))
        {
            sites.Join(site, _ => _sites[site].Party);
        }

        var federation = new DirectFederation(run) { Sites = sites };
        await federation.RunAsync(_state.ToState(), rounds: 9);
        _sites[2] = restarted ?? _sites[2];
        var end = await federation.ContinueAsync();
        _state = EvaluationState.In(federation.State.Content);
        return end;
    }
}
