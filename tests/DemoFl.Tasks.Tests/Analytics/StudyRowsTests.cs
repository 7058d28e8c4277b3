using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Tests;

/// <summary>A site's rows keep values between rounds, and never hand out those of another column or other rows.</summary>
public sealed class StudyRowsTests
{
    private const string Schema = """
        {"fields": [
          {"name": "time", "type": "number"}, {"name": "died", "type": "integer"}, {"name": "left", "type": "integer"},
          {"name": "x", "type": "number"}, {"name": "start", "type": "number"}]}
        """;

    private readonly ExpressionScope _scope = new(TableSchema.Parse(Encoding.UTF8.GetBytes(Schema)));

    [Fact]
    public void Likelihoods_OfOtherEventsEntriesOrStrata_AreThoseOfNewRows()
    {
        var outcome = new SurvivalOutcome(_scope.Bind("time"), _scope.Bind("died"));
        (SurvivalOutcome Outcome, SiteStrata Strata)[] models =
        [
            (outcome, SiteStrata.Sites),
            (outcome with { Event = _scope.Bind("left") }, SiteStrata.Sites),
            (outcome with { Time = _scope.Bind("floor(time / 10)") }, SiteStrata.Sites),
            (outcome with { Start = _scope.Bind("start") }, SiteStrata.Sites),
            (outcome with { Start = _scope.Bind("start / 2") }, SiteStrata.Sites),
            (outcome, new SiteStrata([_scope.Bind("x > 0.5")])),
            (outcome, new SiteStrata([_scope.Bind("left == 1")])),
        ];
        var shared = Rows();

        double[] deviances = Array.ConvertAll(models, model => DevianceOf(shared, model.Outcome, model.Strata));

        Assert.Distinct(deviances);
        Assert.Equal(models.Select(model => DevianceOf(Rows(), model.Outcome, model.Strata)), deviances);
    }

    /// <summary>Everyone's follow-up is split at whole times, so a covariate's drift with those is the same in a whole risk set.</summary>
    [Theory]
    [InlineData(3.0)]
    [InlineData(-3.0)]
    [InlineData(8.0)]
    [InlineData(-8.0)]
    public void Likelihood_UnderDelayedEntry_IgnoresADriftThatAllRowsAtRiskShare(double drift)
    {
        const int PerPeriod = 40;
        var random = new Random(1);
        double[] starts = [.. Enumerable.Range(0, 12 * PerPeriod).Select(row => 11.0 - (row / PerPeriod))];
        double[] times = [.. starts.Select((start, row) => start + 1 - (row % PerPeriod / 10 * 0.25))];
        double[] events = Array.ConvertAll(starts, _ => (double)random.Next(2));
        double[] x = Array.ConvertAll(starts, _ => random.NextDouble());
        double[] weights = Array.ConvertAll(starts, _ => 1.0);

        Assert.Equal(FiguresOf(x), FiguresOf([.. x.Zip(starts, (value, start) => value + (drift * start))]), (a, b) =>
            Math.Abs(a - b) <= 1e-9
        );

        List<double> FiguresOf(double[] covariate)
        {
            double[] predictor = [.. covariate];
            double[] risks = EfronLikelihood.RisksOf(predictor, weights);
            var likelihood = new EfronLikelihood(new RiskSets(times, events, starts), weights, predictor, risks, [covariate]);
            List<double> figures = [.. likelihood.Sums().Values];
            likelihood.Residuals((_, score) => figures.Add(score[0]));
            return figures;
        }
    }

    [Fact]
    public void Prepared_AgainWithTheSameKindAndSources_IsComputedOnce()
    {
        var rows = Rows();
        double[] values = rows[_scope.Bind("x")];
        int calls = 0;
        int Prepare(string kind, double[] source) => rows.Prepared(kind, [source], () => ++calls);

        int[] results = [Prepare("a", values), Prepare("a", values), Prepare("b", values), Prepare("a", [.. values])];

        Assert.Equal([1, 1, 2, 3], results);
    }

    [Fact]
    public void ValuesOf_AnInvalidColumnAfterAValidOne_IsRefusedEachTime()
    {
        var rows = Rows();
        BinaryOutcome.ValuesOf(rows, _scope.Bind("died"));

        Assert.Throws<NoAnswerException>(() => BinaryOutcome.ValuesOf(rows, _scope.Bind("x")));
        Assert.Throws<NoAnswerException>(() => BinaryOutcome.ValuesOf(rows, _scope.Bind("x")));
    }

    [Fact]
    public void Indexer_AStandardisedColumn_IsNotTheFieldThatItKeeps()
    {
        var rows = Rows();
        var x = _scope.Bind("x");
        var scaled = ScaledVariables.Standardised(x, center: 1, scale: 2);

        Assert.Same(rows.Table[3], rows[x]);
        Assert.Equal(rows[x].Select(value => (value - 1) / 2), rows[DesignMatrix.Product([scaled])]);
    }

    [Fact]
    public void Indexer_OfASubset_HasOnlyItsRows()
    {
        var rows = Rows();
        double[] all = rows.ValuesOf(3);

        Assert.Equal(all[..20], rows.Where(row => row < 20).ValuesOf(3));
        Assert.Equal(all[20..], rows.Where(row => row >= 20).ValuesOf(3));
    }

    /// <summary>Other noise than that of earlier releases would let an analyst average the two.</summary>
    [Fact]
    public void Tabulate_TheQuartilesPointsAtOnce_HaveTheCountsAndNoiseOfATableForEach()
    {
        var rows = Rows();
        var x = _scope.Bind("ifelse(start > 30, log(0), floor(x * 10) * 0.1)");
        var group = Tabulation.Of().InGroup(_scope.Bind("left == 1"), 1);
        double[] edges = [0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8];
        var points = QuartileSearch.UpTo(edges, x, group);
        var tables = Array.ConvertAll(edges, edge => group.Where(x, $"<= {edge}", value => value <= edge + 1e-12));

        Assert.Equal(tables.SelectMany(table => table.Labels), points.Labels);
        Assert.Equal(tables.SelectMany(table => rows.Tabulate(table, withNoise: false)), rows.Tabulate(points, withNoise: false));
        Assert.Equal(tables.SelectMany(table => rows.Tabulate(table, withNoise: true)), rows.Tabulate(points, withNoise: true));
    }

    [Fact]
    public void Of_ValuesThatAreEquallyFrequent_GivesTheEarliestInEachCell()
    {
        double[] values = [7, 5, 5, 7, 3, 5, 0.0, -0.0, 3, 3, 3];
        int[] cells = [0, 0, 0, 0, 1, 1, 1, 1, -1, -1, -1];

        Assert.Equal([7, 0, double.NaN], CellModes.Of(values, cells, cells: 3));
    }

    [Theory]
    [InlineData(300)]
    [InlineData(100_000)]
    public void Of_MoreDistinctValuesThanTheFirstTableHolds_CountsThoseFromBeforeItGrew(int rows)
    {
        double[] values = [.. Enumerable.Range(0, rows).Select(row => row * 0.25)];
        int[] cells = [.. Enumerable.Range(0, rows).Select(row => row % 2)];
        values[^2] = values[10];
        values[^1] = values[(rows / 2) + 1];

        Assert.Equal([values[10], values[(rows / 2) + 1]], CellModes.Of(values, cells, cells: 2));
    }

    /// <summary>A hundred rows by descending time.</summary>
    private static StudyRows Rows()
    {
        var random = new Random(1);
        double[] Column(Func<int, double> valueOf) => [.. Enumerable.Range(0, 100).Select(valueOf)];
        (string, double[])[] columns =
        [
            ("time", Column(row => 100 - row)),
            ("died", Column(_ => random.Next(2))),
            ("left", Column(_ => random.Next(2))),
            ("x", Column(_ => random.NextDouble())),
            ("start", Column(row => random.Next(100 - row))),
        ];
        var table = OwnerTable.Of(100, columns, salt: 1);
        return new StudyRows(table, table.All, missing: 0, new CountNoise(new byte[32]));
    }

    private static double DevianceOf(StudyRows rows, SurvivalOutcome outcome, SiteStrata strata)
    {
        double[] weights = rows[RowExpression.One];
        double[] predictor = [.. rows.ValuesOf(3)];
        double[] risks = EfronLikelihood.RisksOf(predictor, weights);
        return outcome.Likelihoods(rows, strata, weights, predictor, risks, []).Sum(stratum => stratum.Likelihood.Sums().Deviance);
    }
}
