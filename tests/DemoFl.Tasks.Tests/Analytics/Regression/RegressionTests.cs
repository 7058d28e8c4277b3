using System.Globalization;
using DemoFl.Analytics.Studies;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Regression;

/// <summary>Secure aggregation over three owners' datasets gives the pooled fit.</summary>
[Slow]
public sealed class RegressionTests : InMemoryFolderTests
{
    private static readonly string[] Names = [DemoFl.Analytics.Regression.Intercept, "age", "weight", "ward=b", "ward=c", "smoker=yes"];

    private readonly RegressionOwners _play;

    public RegressionTests() => _play = new RegressionOwners(Folder);

    /// <summary>
    /// Results of statsmodels 0.13.5, printed by <c>known_answers.py</c>: coefficients, standard errors; deviance, null deviance, AIC,
    /// dispersion.
    /// </summary>
    public static IEnumerable<ITheoryDataRow> KnownAnswers =>
        new TheoryData<string, RegressionFamily, double[], double[], double[]>
        {
            {
                "cost",
                RegressionFamily.Gaussian,
                [1526.3587468568755, 48.973552155436856, 0.3816530422636726, 73.88928348986947, -134.0451879430579, 189.4572876191977],
                [76.72025233244109, 0.6813019571388301, 0.7872583845249147, 33.875355508994176, 33.411861437870016, 30.080333350734783],
                [56210309.272468925, 601632797.7252765, 7890.164459049822, 103709.05769828218]
            },
            {
                "sick",
                RegressionFamily.Binomial,
                [
                    -0.9220358318181953,
                    0.02267002553453073,
                    0.0012196683443633392,
                    -0.19109662132775618,
                    -0.6141255572723091,
                    0.6152801919815195,
                ],
                [
                    0.5038480905820545,
                    0.004549815369734507,
                    0.005172657683009949,
                    0.22407146622078483,
                    0.21916693269154147,
                    0.20234390401396693,
                ],
                [703.6227089597646, 746.7624950549286, 715.6227089597646, 1]
            },
            {
                "visits",
                RegressionFamily.Poisson,
                [
                    -0.0960118523974372,
                    0.011726087970633473,
                    -0.005026401624290423,
                    -0.047110677053519595,
                    -0.3371111927925836,
                    0.24941914493576375,
                ],
                [
                    0.22241356611176227,
                    0.0020021943792203145,
                    0.0022580434050547375,
                    0.09316216012525955,
                    0.09930477915036497,
                    0.08264531886611343,
                ],
                [673.8736041835225, 736.4551454562732, 1537.8039684780206, 1]
            },
        };

    [Theory]
    [MemberData(nameof(KnownAnswers))]
    internal async Task Regression_OfEachFamily_EqualsStatsmodelsOnPooledRows(
        string target,
        RegressionFamily family,
        double[] values,
        double[] errors,
        double[] others
    )
    {
        _play.Deal(PatientTable.Heading, PatientTable.Lines());
        var (regression, reason) = await _play.AskAsync(PatientTable.Schema(target), family: family);
        Assert.True(regression is not null, reason);
        Assert.Equal((548, new RowCount(52, true), 0), (regression.Rows, regression.Incomplete, regression.Spared));
        Assert.Equal(Names, regression.Coefficients.Select(c => c.Name));
        AssertClose(values, regression.Coefficients.Select(c => c.Value));
        AssertClose(errors, regression.Coefficients.Select(c => c.Error));
        AssertClose(others, [regression.Deviance, regression.NullDeviance, regression.Aic, regression.Dispersion]);
        Assert.InRange(regression.Rounds, 2, 6);
    }

    /// <summary>Reference values from <c>scipy.stats</c> for the same t and z.</summary>
    [Fact]
    public async Task Regression_PValuesAndIntervals_AreStudentsForGaussianAndNormalElse()
    {
        _play.Deal(PatientTable.Heading, PatientTable.Lines());
        var sick = (await _play.AskAsync(PatientTable.Schema("sick"))).Regression!.Coefficients[4];
        Assert.Equal(0.00507726448350267, sick.Probability, 1e-8);
        Assert.Equal(sick.Value + (1.959963984540054 * sick.Error), sick.High, 1e-12);
        var cost = (await _play.AskAsync(PatientTable.Schema("cost"))).Regression!.Coefficients[3];
        Assert.Equal(new StudentDistribution(542).Tails(cost.Statistic), cost.Probability);
        Assert.Equal(cost.Value - (1.9643503 * cost.Error), cost.Low, 1e-4);
    }

    /// <summary>Randomly partitioned datasets of varying size, units and effect strength.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    public async Task Regression_OfAnyTable_EqualsThePooledOracle(int seed)
    {
        var random = new Random(seed);
        var family = (RegressionFamily)(seed % 3);
        int numbers = random.Next(1, 5),
            levels = random.Next(2, 5),
            count = random.Next(300, 900);
        double[] units = [.. Enumerable.Range(0, numbers).Select(_ => Math.Pow(10, random.Next(-3, 4)))],
            offsets = [.. units.Select(u => u * random.Next(-3, 4) * 5)];
        double[] effects = [.. Enumerable.Range(0, numbers + levels).Select(_ => random.NextDouble() - 0.5)];
        var rows = new List<double[]>();
        var targets = new List<double>();
        var lines = new List<string>();
        for (int i = 0; i < count; i++)
        {
            double[] plain = [.. Enumerable.Range(0, numbers).Select(_ => random.NextDouble() + random.NextDouble())];
            int level = random.Next(levels);
            double sum = plain.Zip(effects, (a, b) => a * b).Sum() + effects[numbers + level],
                draw = random.NextDouble();
            double target = family switch
            {
                RegressionFamily.Binomial => draw < 1 / (1 + Math.Exp(-sum)) ? 1 : 0,
                RegressionFamily.Poisson => Math.Floor(2 * draw * Math.Exp(sum + 1)),
                _ => sum + draw,
            };
            double[] values = [.. plain.Select((v, j) => offsets[j] + (units[j] * v))];
            bool isComplete = random.Next(10) > 0;
            if (isComplete)
            {
                rows.Add([1, .. values, .. Enumerable.Range(1, levels - 1).Select(l => level == l ? 1.0 : 0.0)]);
                targets.Add(target);
            }

            string label = target > 0 ? "yes" : "no";
            lines.Add(
                string.Join(
                    ',',
                    values
                        .Select((v, j) => j == 0 && !isComplete ? "" : v.ToString("R", CultureInfo.InvariantCulture))
                        .Append($"l{level}")
                        .Append(family == RegressionFamily.Binomial ? label : target.ToString("R", CultureInfo.InvariantCulture))
                )
            );
        }

        SchemaField[] fields =
        [
            .. Enumerable.Range(0, numbers).Select(j => new SchemaField($"x{j}", FieldType.Number)),
            new("level", FieldType.Category) { Levels = [.. Enumerable.Range(0, levels).Select(l => $"l{l}")] },
            family == RegressionFamily.Binomial
                ? new SchemaField("y", FieldType.YesNo) { Levels = ["no", "yes"] }
                : new SchemaField("y", FieldType.Number),
        ];
        _play.Deal(string.Join(',', fields.Select(f => f.Name)), lines);
        var (regression, reason) = await _play.AskAsync(new TableSchema([.. fields], "y"), family: family);
        Assert.True(regression is not null, reason);

        var expected = PooledFit.Of(family, [.. rows], [.. targets]);
        AssertClose(expected.Values, regression.Coefficients.Select(c => c.Value));
        AssertClose(expected.Errors, regression.Coefficients.Select(c => c.Error));
        AssertClose([expected.Deviance], [regression.Deviance]);
    }

    /// <summary>Columns with a narrow range far from zero, such as dates, cause cancellation in plain double sums.</summary>
    [Fact]
    public async Task Regression_OfColumnsFarFromZero_KeepsItsDigits()
    {
        var random = new Random(5);
        double[] plain = [.. Enumerable.Range(0, 300).Select(_ => (double)random.Next(1000))],
            noise = [.. plain.Select(_ => (double)random.Next(100))];
        _play.Deal("near,far,y", [.. plain.Select((v, i) => $"{v},{1e9 + v},{(3 * v) + noise[i]}")]);
        SchemaField[] fields = [new("near", FieldType.Number), new("far", FieldType.Number), new("y", FieldType.Number)];
        var schema = new TableSchema([.. fields], "y");
        var near = (await _play.AskAsync(schema, ["near"])).Regression!.Coefficients[1];
        var far = (await _play.AskAsync(schema, ["far"])).Regression!.Coefficients[1];
        AssertClose([near.Value, near.Error], [far.Value, far.Error], 1e-11);
    }

    [Fact]
    public async Task Regression_OfAConvexCount_FindsItsWayBackFromStepsThatGoTooFar()
    {
        // From the intercept-only start, the first step predicts e^60 for some rows.
        string[] lines = [.. Enumerable.Range(0, 300).Select(i => $"{i / 20.0},{Math.Round(Math.Exp(i / 20.0))}")];
        _play.Deal("x,y", lines);
        var (regression, reason) = await _play.AskAsync(
            new TableSchema([new SchemaField("x", FieldType.Number), new SchemaField("y", FieldType.Number)], "y"),
            family: RegressionFamily.Poisson
        );
        Assert.True(regression is not null, reason);
        Assert.Equal(1, regression.Coefficients[1].Value, 1e-5);
    }

    [Theory]
    [InlineData("a,a2,y", "'a2' is collinear with 'a'; leave one of them out")]
    [InlineData("a,b,sum,y", "'sum' is collinear with 'a', 'b'; leave one of them out")]
    [InlineData("a,same,y", "no column is left")]
    [InlineData("a,sign,certain", "the fit does not converge: 'a' separates the outcome perfectly")]
    public async Task Regression_WithoutOneAnswer_SaysWhichColumnsAreToBlame(string columns, string reason)
    {
        var random = new Random(7);
        _play.Deal(
            "a,b,a2,sum,same,sign,y,certain",
            [
                .. Enumerable
                    .Range(0, 400)
                    .Select(_ => (A: random.Next(100), B: random.Next(100)))
                    .Select(r =>
                        $"{r.A},{r.B},{(r.A * 1.8) + 32},{r.A + r.B},7,{(r.B > 50 ? "yes" : "no")},{random.Next(100)},{(r.A > 50 ? "yes" : "no")}"
                    ),
            ]
        );
        string[] names = columns.Split(',');
        SchemaField[] fields =
        [
            .. names.Select(n =>
                n is "sign" or "certain"
                    ? new SchemaField(n, FieldType.YesNo) { Levels = ["no", "yes"] }
                    : new SchemaField(n, FieldType.Number)
            ),
        ];
        var (regression, said) = await _play.AskAsync(
            new TableSchema([.. fields], names[^1]),
            columns.Contains("same", StringComparison.Ordinal) ? ["same"] : null
        );
        Assert.Null(regression);
        Assert.StartsWith(reason, said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cost", RegressionFamily.Binomial, null, "The family binomial is for two categories, and the target 'cost' has numbers.")]
    [InlineData("sick", RegressionFamily.Poisson, null, "The family poisson is for numbers, and the target 'sick' has 2 categories.")]
    [InlineData("sick", null, "age,height", "'height' is no input that a regression can use; the schema has age, weight, ward, smoker.")]
    internal void Begin_WhatDoesNotGoTogether_SaysWhy(string target, RegressionFamily? family, string? columns, string message) =>
        Assert.Equal(
            message,
            Assert
                .Throws<ArgumentException>(() => TargetRegression.QuestionOf(PatientTable.Schema(target), columns?.Split(','), family, 10))
                .Message
        );

    internal static void AssertClose(IEnumerable<double> expected, IEnumerable<double> actual, double tolerance = 1e-7)
    {
        foreach (var (wanted, got) in expected.Zip(actual))
        {
            Assert.True(Math.Abs(got - wanted) <= tolerance * Math.Abs(wanted), $"{got:R} is not {wanted:R}");
        }
    }
}
