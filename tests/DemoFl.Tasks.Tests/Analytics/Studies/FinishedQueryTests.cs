using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Release 2 wrote no result files, so its last states are read. They have no further round.</summary>
public sealed class FinishedQueryTests : InMemoryFolderTests
{
    private const string Statistics = "statistics cross=job,sex";
    private const string Linear = "regression columns=age";

    private const string Factors = """
        {"fields": [
          {"name": "job", "type": "string", "categories": ["clerk", "nurse", "mayor"]},
          {"name": "sex", "type": "string", "categories": ["f", "m"]}]}
        """;

    private static readonly string[] Parties = ["01", "02", "03"];

    private Hospitals Sites => field ??= new Hospitals(Folder);

    [Fact]
    public void Resume_FinishedStatistics_ShowsAnEmptyCategoryAsExact()
    {
        var result = Resume(Statistics, StoredStatistics(), "200 rows counted");

        Assert.Equal([120, 80, 0, 0, 100, 100, 0], result.Column("categories", "rows"));
        double[] crossed = result.Column("cross", "rows");
        Assert.Equal([60, 60, 0, 40, 40, 0, 0, 0, 0, 0, 0, 0], crossed);
    }

    [Fact]
    public void Resume_AFinishedRegression_HasCoefficientsInTheColumnsUnits()
    {
        var result = Resume(Linear, StoredRegression(), "200 rows used");

        Assert.Equal([25, 0.5], result.Column("coefficients", "coefficient").Select(value => Math.Round(value, 2)));
    }

    [Theory]
    [InlineData(Statistics, "Exact")]
    [InlineData(Linear, "Steps")]
    public async Task Resume_AnUnfinishedQuery_IsRefused(string job, string stage)
    {
        var stored = job == Linear ? StoredRegression() : StoredStatistics();
        stored["stage"] = stage;

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => Sites.AskAsync(job, stored: StateOf(stored)));

        Assert.Contains("demofl job retry", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Statistics, "statistics-strict")]
    [InlineData(Linear, "regression-strict")]
    public async Task Answer_AFinishedQuery_IsRefusedByServerAndParty(string job, string subject)
    {
        var state = StateOf(job == Linear ? StoredRegression() : StoredStatistics());
        var order = Sites.OrderOf(new(subject, state.Hash, 1));
        IPartySubject party = job == Linear ? new StudyParty(Source, 10) : new StatisticsParty(Source, 10);
        var run = JobFactory.Make(Sites.ValuesOf(job)).About;
        var sum = await Sites.SumAsync([], order, state);

        Assert.Throws<InvalidDataException>(() => run.Take(state, order, sum));
        await Assert.ThrowsAsync<InvalidDataException>(() => Sites.SumAsync([party], order, state));

        OwnerTableSource Source() => Sites.SourceOf(0);
    }

    /// <summary>200 rows without a mayor. Each round begins with the row count, and a flag of 7 marks a cell that has rows.</summary>
    private static JsonObject StoredStatistics()
    {
        long[] crossedFlags = [7, 7, 0, 7, 7, 0, 0, 0, 0, 0, 0, 0];
        long[] noisyCrossed = [61, 59, 1, 42, 38, 0, 2, 1, 0, 0, 1, 0];
        long[] exactCrossed = [60, 60, 0, 40, 40, 0, 0, 0, 0, 0, 0, 0];
        var state = new StatisticsState(
            Factors,
            10,
            [
                [0, 1],
            ],
            IsNoised: false
        )
        {
            Stage = StatisticsStage.Done,
            Parties = Parties,
            Sizes = [201, 199, 122, 79, 2, 202, 101, 98, .. noisyCrossed],
            Fine = [201, 7, 7, 0, 7, 7, .. crossedFlags, 200],
            Exact = [200, 200, 120, 80, 0, 200, 100, 100, .. exactCrossed],
        };
        return JsonNode.Parse(state.ToState().Content.Span)!.AsObject();
    }

    /// <summary>200 rows with y = 25 + age / 2 on average. The age has mean 50 and standard deviation 10.</summary>
    private static JsonObject StoredRegression()
    {
        long[] scales = [200, 0, .. new long[(2 * ColumnMoments.Words) + ExactSum.Words]];
        double[] ages = [.. Enumerable.Range(0, 200).Select(row => row % 2 == 0 ? 40.0 : 60)];
        ColumnMoments.Write(ages, scales.AsSpan(2));
        ColumnMoments.Write(ages.Select(age => 25 + (age / 2)), scales.AsSpan(2 + ColumnMoments.Words));
        double deviation = ColumnMoments.Read(scales.AsSpan(2, ColumnMoments.Words)).Deviation;
        var state = JsonNode
            .Parse(
                """
                {"inputs": [0], "family": "Gaussian", "least": 10, "stage": "Done", "parties": ["01", "02", "03"],
                 "sizes": [201, 1, 0, 0, 99, 102], "isRecount": false, "areNearlyAllUsed": true, "barred": [], "barredRows": 0, "steps": 2,
                 "before": [], "deviance": 198, "nullDeviance": 5198, "covariance": [[0.005, 0], [0, 0.005]], "refusal": null}
                """
            )!
            .AsObject();
        state["schema"] = Hospitals.Schema;
        state["scales"] = JsonSerializer.SerializeToNode(scales);
        state["coefficients"] = new JsonArray(50, deviation / 2);
        return state;
    }

    private static SubjectState StateOf(JsonObject stored) => new(Encoding.UTF8.GetBytes(stored.ToJsonString()));

    private TaskResult Resume(string job, JsonObject stored, string reason)
    {
        var state = StateOf(stored);
        var end = Assert.IsType<NextStep.End>(JobFactory.Make(Sites.ValuesOf(job)).About.Next(state));
        Assert.True(end.Succeeded);
        Assert.Equal(reason, end.Reason);

        var task = (QueryTask)Sites.ValuesOf(job).Task;
        var result = task.Result(Folder.Write("last.state", state.Content.ToArray()));
        Assert.Equal("uncoded", result.Diagnostics[^1].Code);
        Assert.EndsWith("3 sites; protection level release-2.", result.ToText().TrimEnd(), StringComparison.Ordinal);
        return result;
    }
}
