using System.Globalization;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Truth;
using DemoFl.Reporting;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.Statistics;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Table 1's quartiles beside those of R's default definition on the pooled values.</summary>
public sealed class QuartileTests
{
    private const string Coarse = "quartiles-coarse";
    private static readonly string[] Names = ["q1", "median", "q3"];

    /// <summary>Each turns a standard normal number into a value.</summary>
    private static readonly Dictionary<string, (string Type, Func<double, double> Of)> Columns = new()
    {
        ["age"] = ("integer", z => Math.Round(60 + (10 * z))),
        ["receptor"] = ("integer", z => Math.Round(Math.Min(Math.Exp(4 + (2.3 * z)), 5000))),
        ["marker"] = ("number", z => Math.Exp(3 * z)),
        ["mostly zero"] = ("number", z => Math.Max(0, Math.Round(40 * (z - 1), 1))),
        ["often zero"] = ("number", z => z < -0.3 ? 0 : Math.Round(Math.Exp(3 + (2 * z)), 2)),
        ["centred"] = ("number", z => z),
        ["negative"] = ("number", z => -Math.Round(Math.Exp(2 * z), 3)),
        ["halves"] = ("number", z => 120.5 + Math.Round(30 * z)),
        ["narrow"] = ("number", z => 7.4 + (0.01 * z)),
        ["converted"] = ("number", z => Math.Round(5 + z) * 0.1 * 3),
        ["tiny"] = ("number", z => 1e-7 * Math.Exp(z)),
        ["large"] = ("number", z => 1e7 * Math.Exp(z)),
        ["outliers"] = ("number", z => z > 2 ? 1e6 : 5 + z),
    };

    public static TheoryData<string> All => [.. Columns.Keys];

    [Theory]
    [MemberData(nameof(All))]
    public void Run_WithExactCounts_EqualsRToEveryPrintedDigit(string column)
    {
        foreach (int rows in (int[])[40, 41, 42, 43, 300])
        {
            var sites = SitesOf(column, rows);

            var result = Run(column, sites, isStrict: false).Result!;

            Assert.Empty(result.Diagnostics);
            foreach (var (text, value, truth) in AssertRangesHold(result, sites))
            {
                Assert.InRange(Parse(text) - truth, -0.50001 * UnitOf(text), 0.50001 * UnitOf(text));
                Assert.InRange(Math.Abs(Parse(text) - truth), 0, 0.005 * Math.Abs(truth));
                Assert.InRange(Math.Abs(value - truth), 0, 0.01 * Math.Abs(truth));
            }
        }
    }

    [Theory]
    [InlineData("age", "60 [53, 67]")]
    [InlineData("receptor", "54.5 [12, 257.5]")]
    [InlineData("mostly zero", "0 [0, 0]")]
    [InlineData("halves", "120.5 [100.5, 140.5]")]
    [InlineData("narrow", "7.4000 [7.3933, 7.4067]")]
    [InlineData("converted", "1.5 [1.2, 1.8]")]
    [InlineData("tiny", "1.00e-07 [5.10e-08, 1.96e-07]")]
    public void Run_WithExactCounts_PrintsDigitsByEachQuartilesSize(string column, string expected)
    {
        var values = Enumerable.Range(0, 900).Select(i => Columns[column].Of(Normal.InvCDF(0, 1, (i + 0.5) / 900)));
        double[][][] sites = [.. values.Select((value, i) => new[] { i % 2, value }).Chunk(300)];

        Assert.Equal(expected, Run(column, sites, isStrict: false).Result!.Tables[0].Rows[1][1]);
    }

    [Theory]
    [MemberData(nameof(All))]
    public void Run_AtStrict_IsCloseOrWarnsAndShowsARangeThatHolds(string column)
    {
        foreach (int rows in (int[])[120, 1000])
        {
            var sites = SitesOf(column, rows);

            var result = Run(column, sites, isStrict: true).Result!;

            var quartiles = AssertRangesHold(result, sites);
            Assert.Equal(quartiles.Any(quartile => IsRange(quartile.Text)), result.Diagnostics.Any(found => found.Code == Coarse));
            foreach (var (text, _, truth) in quartiles.Where(quartile => !IsRange(quartile.Text) && column != "centred"))
            {
                double share = text.StartsWith('~') ? 0.15 : 0;
                Assert.InRange(Math.Abs(Parse(text.TrimStart('~')) - truth), 0, share * Math.Abs(truth));
            }
        }
    }

    [Theory]
    [InlineData("age")]
    [InlineData("centred")]
    [InlineData("narrow")]
    [InlineData("mostly zero")]
    public void Run_AnOrdinaryColumnAtStrict_HasNoWarning(string column) =>
        Assert.Empty(Run(column, SitesOf(column, 300), isStrict: true).Result!.Diagnostics);

    [Fact]
    public void Run_ASkewedColumnAtStrict_RefinesTheGridUntilNoiseLimitsIt()
    {
        var sites = SitesOf("receptor", 3000);

        var result = Run("receptor", sites, isStrict: true).Result!;

        Assert.Equal([1, 1, 1], result.Column("numbers", "grid step"));
    }

    [Fact]
    public void Run_AtStrictWithAMinimum_HasNoRangeBelowIt()
    {
        var question = QuestionOf("often zero", isStrict: true);
        string schema = question.Schema.Replace("\"number\"", "\"number\", \"constraints\": {\"minimum\": 0}", StringComparison.Ordinal);

        var result = StudyEngine.Run(question with { Schema = schema }, SitesOf("often zero", 300)).Result!;

        Assert.Equal([0, 0, 0], result.Column("numbers", "q1 from"));
    }

    [Fact]
    public void Run_OutOfRounds_WarnsAndShowsARange()
    {
        var sites = SitesOf("centred", 300);
        Array.ForEach(sites[0][..40], row => row[1] = 1e14);

        var result = Run("centred", sites, isStrict: false).Result!;

        Assert.Contains("ran out of rounds", Assert.Single(result.Diagnostics).Text, StringComparison.Ordinal);
        Assert.Contains(AssertRangesHold(result, sites), quartile => IsRange(quartile.Text));
    }

    [Theory]
    [InlineData("age", 10)]
    [InlineData("receptor", 11)]
    [InlineData("centred", 14)]
    public void Run_WithExactCounts_TakesFewRoundsAndStoresNoCount(string column, int rounds)
    {
        var sites = SitesOf(column, 3000);

        double[][] sums = Run(column, sites, isStrict: false).State.Sums;

        Assert.InRange(sums.Length, 1, rounds);
        Assert.InRange(sums[^1].Length, 1, 3 * 6);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Statistics_FromNoisyCounts_SayThatARangeCanMiss(bool isNoised)
    {
        using var folder = TemporaryFolder.InMemory();

        var result = await new Levels.Hospitals(folder).AskAsync(isNoised ? "statistics noised=true" : "statistics");

        string[] outputs = [result.ToText(), result.ToPage(), string.Concat(result.Notes)];
        Assert.All(outputs, output => Assert.Equal(isNoised, output.Contains("can lie outside", StringComparison.Ordinal)));
    }

    private static double Parse(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static bool IsRange(string text) => text is "-" || text.Contains("..", StringComparison.Ordinal) || text.Contains('=');

    /// <summary>The unit of a number's last printed digit.</summary>
    private static double UnitOf(string text)
    {
        string[] parts = text.Split('e');
        int decimals = parts[0].Split('.').ElementAtOrDefault(1)?.Length ?? 0;
        return Math.Pow(10, Parse(parts.ElementAtOrDefault(1) ?? "0") - decimals);
    }

    private static double[][][] SitesOf(string column, int rowsOfSite)
    {
        var random = new Random(rowsOfSite);
        var rows = Enumerable.Range(0, 3 * rowsOfSite).Select(i => new[] { i % 2, Columns[column].Of(Normal.Sample(random, 0, 1)) });
        double[][][] sites = [.. rows.Chunk(rowsOfSite)];

        // Enough values differ from the rest, so that no column is suppressed.
        foreach (var (i, row) in sites[0][..30].Index())
        {
            row[1] = column == "mostly zero" && rowsOfSite < 200 ? 1 + i : row[1];
        }

        return sites;
    }

    private static StudyQuestion QuestionOf(string column, bool isStrict)
    {
        string schema = $$"""
            {"fields": [{"name": "arm", "type": "integer"}, {"name": "x", "type": "{{Columns[column].Type}}"}]}
            """;
        return new StudyQuestion(TableOne.Name, schema, isStrict, MinRows: 10)
        {
            Derive = "treated = arm > 0",
            By = "treated",
            Columns = "x",
        };
    }

    private static StudyReplay Run(string column, double[][][] sites, bool isStrict) =>
        StudyEngine.Run(QuestionOf(column, isStrict), sites);

    /// <summary>Checks each quartile's range in the table for programs, and any printed one. Returns them with the true values.</summary>
    private static List<(string Text, double Value, double Truth)> AssertRangesHold(TaskResult result, double[][][] sites)
    {
        List<(string, double, double)> quartiles = [];
        for (int group = 0; group < 3; group++)
        {
            var values = sites.SelectMany(rows => rows).Where(row => group == 0 || row[0] == group - 1).Select(row => row[1]);
            string[] printed = ((string)result.Tables[0].Rows[1][1 + group]!).Split([" [", ", ", "]"], StringSplitOptions.None);
            foreach (var (i, text) in new[] { printed[1], printed[0], printed[2] }.Index())
            {
                double truth = values.QuantileCustom((i + 1) / 4.0, QuantileDefinition.R7);
                double from = result.Column("numbers", $"{Names[i]} from")[group];
                double to = result.Column("numbers", $"{Names[i]} to")[group];
                double rounding = 1e-12 * Math.Abs(truth);
                Assert.False(truth < from - rounding || truth > to + rounding, $"{truth} is outside {from}..{to}");
                if (text.Split("..") is [var low, var high])
                {
                    Assert.InRange(truth, Parse(low) - rounding, Parse(high) + rounding);
                }

                quartiles.Add((text, result.Column("numbers", Names[i])[group], truth));
            }
        }

        return quartiles;
    }
}
