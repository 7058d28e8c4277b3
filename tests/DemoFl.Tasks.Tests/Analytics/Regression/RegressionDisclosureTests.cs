using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Analytics.Tests.Statistics;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Regression;

/// <summary>Regression must not reveal cross products that would expose a patient.</summary>
[Slow]
public sealed class RegressionDisclosureTests : InMemoryFolderTests
{
    private const string Heading = "age,blood,smoker,dose,sick";

    private static readonly ImmutableArray<string> Blood = ["0", "A", "B", "AB", "0-", "A-", "B-", "AB-", "none such"];

    private static readonly TableSchema Schema = new(
        [
            new SchemaField("age", FieldType.Integer),
            new SchemaField("blood", FieldType.Category) { Levels = Blood },
            new SchemaField("smoker", FieldType.YesNo) { Levels = ["no", "yes"] },
            new SchemaField("dose", FieldType.Number),
            new SchemaField("sick", FieldType.YesNo) { Levels = ["no", "yes"] },
        ],
        "sick"
    );

    private readonly RegressionOwners _play;
    private readonly Random _random = new(3);
    private readonly string[][] _rows;

    public RegressionDisclosureTests()
    {
        _play = new RegressionOwners(Folder);
        _rows =
        [
            .. Enumerable
                .Range(0, 900)
                .Select(i =>
                    new[]
                    {
                        $"{20 + _random.Next(60)}",
                        (i % 9) switch
                        {
                            < 4 => "0",
                            < 8 => "A",
                            _ => "B",
                        },
                        _random.Next(3) == 0 ? "yes" : "no",
                        $"{_random.Next(5)}",
                        _random.Next(2) == 0 ? "yes" : "no",
                    }
                ),
        ];
    }

    /// <summary>For a category with one patient, its row of X'X would be that patient's record.</summary>
    [Fact]
    public async Task Levels_OfAFewPatients_AreNotUsed()
    {
        _rows[100][1] = "AB";
        var (regression, _) = await AskAsync();
        Assert.Equal(["(intercept)", "age", "blood=A", "blood=B", "smoker=yes", "dose"], regression!.Coefficients.Select(c => c.Name));
        Assert.Equal(899, regression.Rows);

        // The patient's category cannot be told from the empty ones.
        Assert.Equal(Blood[3..].Select(group => $"blood={group}"), regression.Barred);
    }

    [Fact]
    public async Task Levels_OfAFewPatientsEach_HaveOneCoefficientWhereTheyAreEnoughTogether()
    {
        foreach (var (index, row) in _rows.Index())
        {
            // 14 rows of each rare category.
            row[1] = index % 64 < 6 ? Blood[2 + (index % 64)] : Blood[index % 2];
        }

        var (regression, _) = await AskAsync();
        Assert.Equal(
            ["(intercept)", "age", "blood=A", "blood=(other)", "smoker=yes", "dose"],
            regression!.Coefficients.Select(c => c.Name)
        );
        Assert.Equal(
            (900, "0", "B, AB, 0-, A-, B-, AB-, none such"),
            (regression.Rows, regression.Factors[0].Reference, string.Join(", ", regression.Factors[0].Others))
        );
    }

    [Fact]
    public async Task Levels_ThatNobodyHas_AreNoReasonToMergeOthers() => Assert.Empty((await AskAsync()).Regression!.Factors[0].Others);

    [Fact]
    public async Task Columns_ThatAFewPatientsDifferIn_AreLeftOutAndTheirRowsStay()
    {
        foreach (var (index, row) in _rows.Index())
        {
            row[2] = index < 3 ? "yes" : "no";
            row[3] = index == 7 ? "250" : "5";
        }

        _play.IsAudited = true;
        var (regression, _) = await AskAsync();
        Assert.Equal("smoker, dose", string.Join(", ", regression!.Unused));
        Assert.Equal(900, regression.Rows);
    }

    /// <summary>X'y is the sum of the sick patients' records.</summary>
    [Fact]
    public async Task Target_ThatAFewPatientsHave_IsRefused()
    {
        foreach (var (index, row) in _rows.Index())
        {
            row[4] = index % 300 == 0 ? "yes" : "no";
        }

        var (regression, reason) = await AskAsync();
        Assert.Null(regression);
        Assert.Equal(
            "'sick' is nearly constant: fewer than 10 rows may differ, and the sums would expose them; choose another target",
            reason
        );
        Assert.DoesNotContain(_play.Seen, round => round.IsExact);
    }

    /// <summary>With as many sums as data values, the rows could be reconstructed.</summary>
    [Fact]
    public async Task Rows_FewerThanTenForEachCoefficient_AreRefusedBeforeProducts()
    {
        SchemaField[] fields = [.. "abcdefgy".Select(name => new SchemaField($"{name}", FieldType.Number))];
        _play.Deal("a,b,c,d,e,f,g,y", [.. Enumerable.Range(0, 79).Select(_ => string.Join(',', fields.Select(_ => _random.Next(100))))]);
        var (regression, reason) = await _play.AskAsync(new TableSchema([.. fields], "y"));
        Assert.Null(regression);
        Assert.Equal("it has 8 coefficients and 79 rows, and needs 10 rows for each; choose fewer columns", reason);
        Assert.IsType<RegressionScales.Moments>(_play.Seen[^1]);
    }

    /// <summary>
    /// Three patients lack a dose, so fits with and without it would differ by their rows. The second fit therefore excludes ten more,
    /// always the same ten.
    /// </summary>
    [Fact]
    public async Task Rows_NearlyThoseOfAnEarlierRegression_AreFewerByEnough()
    {
        foreach (int row in new[] { 0, 3, 6 })
        {
            _rows[row][3] = "";
        }

        var (all, _) = await AskAsync(columns: ["age"]);
        Assert.Equal((900, 0), (all!.Rows, all.Spared));
        for (int again = 0; again < 2; again++)
        {
            var (fewer, _) = await _play.AskAsync(Schema, ["age", "dose"]);
            Assert.Equal((887, 10), (fewer!.Rows, fewer.Spared));
            Assert.False(fewer.Incomplete.IsExact);
        }
    }

    /// <summary>
    /// One owner lacks three doses and all owners forty, so no sum over all rows exposes the three. Correlations use the rows with a dose;
    /// after a regression over all rows, that owner excludes ten more.
    /// </summary>
    [Theory]
    [InlineData("dose", 860, 860)]
    [InlineData("age", 900, 850)]
    public async Task Statistics_AfterARegression_AreAnsweredWithoutLosingACount(string column, int used, int correlated)
    {
        foreach (int row in Enumerable.Range(0, 40).Select(i => i < 3 ? 3 * i : (3 * i) + 1))
        {
            _rows[row][3] = "";
        }

        Assert.Equal(used, (await AskAsync([column])).Regression!.Rows);
        var statistics = new StatisticsOwners(Folder, Schema);
        foreach (var (index, name) in new[] { "alice", "bob", "carol" }.Index())
        {
            statistics.Join(name, _rows.Where((_, i) => i % 3 == index).Select(ValuesOf));
        }

        var described = await statistics.AskAsync();
        Assert.Equal((new RowCount(900, true), new RowCount(860, true)), (described.Rows, described.Fields[3].Values));
        Assert.Equal(correlated, described.Correlations!.Rows);
    }

    [Fact]
    public async Task Sums_WithOtherParties_AreRefused()
    {
        Assert.NotNull((await AskAsync()).Regression);
        _play.Join("dave", Heading, _rows.Take(100).Select(r => string.Join(',', r)));
        var refusal = await Assert.ThrowsAsync<NoAnswerException>(() => _play.AskAsync(Schema));
        Assert.StartsWith("its dataset has answered exact sums together with other parties", refusal.Message, StringComparison.Ordinal);
    }

    private static double[] ValuesOf(string[] row) =>
        [
            int.Parse(row[0], CultureInfo.InvariantCulture),
            Blood.IndexOf(row[1]),
            row[2] == "yes" ? 1 : 0,
            row[3].Length == 0 ? double.NaN : int.Parse(row[3], CultureInfo.InvariantCulture),
            row[4] == "yes" ? 1 : 0,
        ];

    private async Task<(DemoFl.Analytics.Regression? Regression, string Reason)> AskAsync(string[]? columns = null)
    {
        _play.Deal(Heading, [.. _rows.Select(r => string.Join(',', r))]);
        return await _play.AskAsync(Schema, columns);
    }
}
