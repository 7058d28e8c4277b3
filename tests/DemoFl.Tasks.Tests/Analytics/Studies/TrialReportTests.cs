using System.Globalization;
using System.Text.RegularExpressions;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Truth;

namespace DemoFl.Analytics.Tests.Studies;

public sealed partial class TrialReportTests
{
    [Theory]
    [InlineData("cox", "CNSR")]
    [InlineData("cox", "alive")]
    [InlineData("cox", "alive_at_end")]
    [InlineData("cox", "still_alive")]
    [InlineData("cox", "event_free")]
    [InlineData("survival", "os_censored")]
    public void Ask_EventNamedLikeCensoring_IsRefusedUntilItsValueIsNamed(string task, string column)
    {
        var refusal = Assert.Throws<FormatException>(() => QuestionCheck.Require(QuestionOn(task, column, column)));

        Assert.EndsWith($"write {column} == 0 or {column} == 1.", refusal.Message, StringComparison.Ordinal);
        QuestionCheck.Require(QuestionOn(task, column, $"{column} == 0"));
        QuestionCheck.Require(QuestionOn(task, column, $"{column} == 1"));
        QuestionCheck.Require(QuestionOn(task, "not_censored", "not_censored"));
        QuestionCheck.Require(QuestionOn(task, "discharged_alive", "discharged_alive"));
    }

    [Fact]
    public void Replay_AStoredQuestionWithAnEventNamedLikeCensoring_Warns()
    {
        var result = StudyEngine.Run(QuestionOn("cox", "CNSR", "CNSR"), TruthTests.Alike.Draw(1)).Result!;

        Assert.Contains(result.Diagnostics, found => found.Code == "event-named-censoring");
    }

    /// <summary>Three deviations of the noise, which it exceeds once in 300 counts, are 7.05 rows at three sites.</summary>
    [Theory]
    [InlineData(12, false)]
    [InlineData(25, true)]
    public async Task TableOne_ANoisyCountOfIncompleteRows_WarnsOnlyIfNoiseCannotExplainIt(int noisyCount, bool warns)
    {
        using var folder = new TemporaryFolder();
        var sites = new Hospitals(folder);
        await sites.AskAsync("table-one by=sex columns=age");
        var state = StudyState.In(sites.Seen[^1].State.Content);
        var rowCounts = state.Sums.First(sum => sum is [450, _, _]);
        rowCounts[1] = noisyCount;

        var result = StudyReplay.Run(state).Result!;

        Assert.Equal(noisyCount, (long)result.Details["missing"]!);
        Assert.Equal(warns, result.Diagnostics.Any(found => found.Code == "complete-cases-only"));
    }

    private static StudyQuestion QuestionOn(string task, string column, string happened)
    {
        var question = Population.Question(task, $"Surv(weeks, {happened}) ~ treated");
        return question with { Schema = question.Schema.Replace("died", column, StringComparison.Ordinal) };
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void TableOne_OneArmLacksANumber_ShowsItUnlessAFewHaveIt(int controlsWithValues)
    {
        double[][][] sites = TruthTests.Alike.Draw(1);
        var arms = sites.SelectMany(rows => rows).ToLookup(row => row[1]);
        arms[0].Skip(controlsWithValues).ToList().ForEach(row => row[^1] = double.NaN);
        var question = Population.Question("table-one", null, TruthTests.WeightsBySite) with { By = "treated", Columns = "score" };

        var result = StudyEngine.Run(question, sites).Result!;

        double mean = Math.Round(arms[1].Average(row => row[^1]), 8);
        Assert.Equal(
            controlsWithValues == 0 ? [mean, double.NaN, mean] : [],
            result.Column("numbers", "mean").Select(m => Math.Round(m, 8))
        );
        Assert.DoesNotContain("NaN", result.ToText() + result.ToJson("table-one").ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0.65, 0.95)]
    [InlineData(0.8, 3.1)]
    [InlineData(1.007, 1.026)]
    [InlineData(3, 900)]
    public void ForestPlot_AnyInterval_HasTicksOnBothSidesOfOne(double low, double high)
    {
        var estimate = new Coefficient("arm", Math.Log(low * high) / 2, 1, 1, 1, Math.Log(low), Math.Log(high));

        string svg = new ForestPlot([new(ForestLineKind.Estimate, "arm") { Estimate = estimate }], "odds ratio", isRatio: true).ToSvg();

        var sides = Ticks().Matches(svg).Select(tick => Math.Sign(double.Parse(tick.Value, CultureInfo.InvariantCulture) - 1));
        Assert.Equal([-1, 0, 1], sides.Distinct());
    }

    [Fact]
    public void Incidence_AtStrict_HasEnoughOfEachCauseInEveryInterval()
    {
        double[][][] sites = TruthTests.Alike.Draw(1);
        double[][] rows = [.. sites.SelectMany(own => own)];

        // Three intervals keep about three transplants each, beside many deaths. The others have enough for a point despite the noise.
        var thinned = rows.Where(row => row[4] == 1 && row[2] is > 9 and <= 33);
        thinned
            .Where((_, i) => i % 10 > 0)
            .ToList()
            .ForEach(row =>
            {
                row[3] = 1;
                row[4] = 0;
            });
        var question = Population.Question("survival", "Surv(weeks - 1, died) ~ 1") with { Competing = "transplant" };

        var result = StudyEngine.Run(question with { IsStrict = true, Derive = "since = weeks - 1", Step = "8" }, sites).Result!;

        var points = result.Tables[0].Rows.Where(point => point[1] is "transplant").Skip(1).ToList();
        Assert.NotEmpty(points);
        Assert.All(points, point => Assert.InRange((long)point[4]!, 10, rows.Length));

        // Nobody is censored so early, so the incidence is a plain share.
        Assert.All(points, p => Assert.Equal(rows.Average(row => row[2] - 1 <= (double)p[2]! ? row[4] : 0), (double)p[5]!, 1e-12));
        Assert.Contains(">transplant</text>", result.Figure, StringComparison.Ordinal);
    }

    [GeneratedRegex("(?<=>)[0-9.]+(?=</text>)")]
    private static partial Regex Ticks();
}
