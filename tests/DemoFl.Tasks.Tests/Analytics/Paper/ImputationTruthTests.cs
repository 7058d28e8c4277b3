using System.Globalization;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Analytics.Tests.Truth;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;
using MathNet.Numerics.Statistics;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>Imputed models beside their known truth, and beside mice. <c>scripts/differential imputation</c> draws 500 studies.</summary>
[Slow]
public sealed class ImputationTruthTests(ITestOutputHelper output) : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [
          {"name": "x", "type": "number"}, {"name": "b", "type": "boolean"}, {"name": "g", "type": "string", "categories": ["p", "q", "r"]},
          {"name": "z", "type": "number"}, {"name": "y", "type": "number"}, {"name": "time", "type": "number"},
          {"name": "died", "type": "boolean"}]}
        """;

    private const string LiverSchema = """
        {"fields": [
          {"name": "time", "type": "integer"}, {"name": "dead", "type": "boolean"}, {"name": "age", "type": "number"},
          {"name": "bili", "type": "number"}, {"name": "chol", "type": "integer"}, {"name": "copper", "type": "integer"},
          {"name": "ascites", "type": "boolean"}, {"name": "stage", "type": "integer", "constraints": {"minimum": 1, "maximum": 4}}]}
        """;

    /// <summary>The coefficients of x, b, the two categories of g, and z.</summary>
    private static readonly double[] Truth = [0.3, 0.4, -0.3, 0.3, 0.2];

    /// <summary>
    /// Values are missing by the outcome, so complete cases are biased, and the third site lacks x. The bias is within three standard
    /// errors of the simulation. Coverage has the stated bounds only with enough studies.
    /// </summary>
    [Theory]
    [InlineData("glm", "y")]
    [InlineData("cox", "Surv(time, died)")]
    public void Impute_ValuesMissingAtRandom_HasNoBiasAndTheStatedCoverage(string task, string outcome)
    {
        int studies = Cohorts.Draws ?? 12;
        var question = new StudyQuestion(task, Schema, IsStrict: false, MinRows: 10)
        {
            Formula = $"{outcome} ~ x + b + g + z + strata(site)",
            Imputations = Cohorts.Draws is null ? 5 : 10,
        };

        var results = Enumerable.Range(TestSeeds.First, studies).Select(seed => StudyEngine.Run(question, Draw(seed, task == "cox")));
        var tables = results.Select(replay => replay.Result ?? throw new InvalidOperationException(replay.Refusal)).ToArray();

        List<string> failures = [];
        foreach (var (term, truth) in Truth.Index())
        {
            var (mean, deviation) = tables.Select(result => result.Column("coefficients", "coefficient")[term]).MeanStandardDeviation();
            double error = deviation / Math.Sqrt(studies);
            var misses = tables.Where(result =>
                truth < result.Column("coefficients", "low")[term] || truth > result.Column("coefficients", "high")[term]
            );
            double coverage = 1 - ((double)misses.Count() / studies);
            string line =
                $"{task}, term {term + 1}: bias {mean - truth:0.0000}, simulation error {error:0.0000}, coverage {coverage:0.000}";
            output.WriteLine(line);
            bool covers = studies >= 500 ? coverage is >= 0.93 and <= 0.97 : coverage >= 0.7;
            failures.AddRange(Math.Abs(mean - truth) <= 3 * error && covers ? [] : [line]);
        }

        Assert.Empty(failures);
    }

    /// <summary>The change from z depends on x only given z, so an imputation model without z would find no effect.</summary>
    [Fact]
    public void Impute_ACovariateThatTheOutcomeReads_PredictsTheOthers()
    {
        var random = new Random(1);
        var question = new StudyQuestion("glm", Schema, IsStrict: false, MinRows: 10) { Formula = "I(y - z) ~ x + z", Imputations = 5 };
        double[][][] sites = [.. Enumerable.Range(0, 3).Select(_ => Enumerable.Range(0, 300).Select(RowAt).ToArray())];

        var result = StudyEngine.Run(question, sites).Result!;

        Assert.InRange(result.Column("coefficients", "coefficient")[1], 2.7, 3.3);

        double[] RowAt(int row)
        {
            double z = Normal.Sample(random, 0, 12);
            double x = Normal.Sample(random, z / 6, 1);
            double y = Normal.Sample(random, (3 * x) + (0.2 * z), 1);
            return [row % 2 == 0 ? double.NaN : x, 0, 0, z, y, 1, 0];
        }
    }

    [RPackagesFact("survival", "mice")]
    public async Task Impute_ARealTable_AgreesWithMice()
    {
        const int Imputations = 20;
        string printed = await Cohorts.RunRAsync("imputed.R", Folder["pbc.csv"], $"{Imputations}");
        var sites = Cohorts.SitesOf(Folder, await File.ReadAllLinesAsync(Folder["pbc.csv"]), LiverSchema);
        const string Terms = "age + log(bili) + log(chol) + log(copper) + ascites + factor(stage)";

        var result = await sites.AskAsync($"cox | formula=Surv(time, dead) ~ {Terms} | imputations={Imputations} | level=audited");

        string[] lines = printed.Trim().Split('\n');
        Assert.Equal(lines.Length, result.Column("coefficients", "coefficient").Length);
        foreach (var (term, line) in lines.Index())
        {
            double[] ofMice = [.. line.Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture))];
            double distance = (result.Column("coefficients", "coefficient")[term] - ofMice[0]) / Math.Sqrt(ofMice[2]);
            double ratio = result.Column("coefficients", "std. error")[term] / Math.Sqrt(ofMice[1]);
            output.WriteLine($"Term {term + 1}: {distance:0.00} deviations between imputations apart, with {ratio:0.00} of the error.");
            Assert.InRange(distance, -1, 1);
            Assert.InRange(ratio, 0.85, 1.15);
        }
    }

    /// <summary>The expected values are those of <c>mice::pool.scalar(Q, U, n = 52, k = 2)</c>.</summary>
    [Fact]
    public void Pool_KnownFits_EqualsR()
    {
        double[] variances = [0.04, 0.05, 0.045, 0.06];

        var pool = new RubinPool(
            [
                [1.2],
                [1.5],
                [0.9],
                [1.4],
            ],
            variances.Select(variance => CreateMatrix.Dense(1, 1, variance)),
            50
        );

        Assert.Equal(1.25, pool.Estimates[0], 1e-10);
        Assert.Equal(0.13625, pool.Covariance[0][0], 1e-10);
        Assert.Equal(5.11341840428, pool.FreedomOf(0), 1e-9);
        Assert.Equal(0.730400950774, pool.MissingInformationOf(0), 1e-9);
    }

    private static double[][][] Draw(int seed, bool isSurvival)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, 3).Select(site => Enumerable.Range(0, 200 + (50 * site)).Select(_ => RowAt(site)).ToArray())];

        double[] RowAt(int site)
        {
            double z = Normal.Sample(random, 0, 1);
            double x = Normal.Sample(random, (0.5 * z) + (0.4 * site), 1);
            double b = Happens((0.5 * z) - (0.3 * site)) ? 1 : 0;
            int g = Categorical.Sample(random, [1, Math.Exp(0.4 * z), Math.Exp(-0.3 * z)]);
            double effect = (Truth[0] * x) + (Truth[1] * b) + (g == 0 ? 0 : Truth[1 + g]) + (Truth[4] * z) - (0.3 * site);
            double y = Normal.Sample(random, effect, 1);
            double death = Exponential.Sample(random, Math.Exp(effect) / 2);
            double censoring = Exponential.Sample(random, 0.6);
            double died = death < censoring ? 1 : 0;
            double odds = (isSurvival ? died - 0.5 : 0.6 * y) + (0.4 * z) - 1.5;
            return [site == 2 ? double.NaN : Lost(x), Lost(b), Lost(g), z, y, Math.Min(death, censoring), died];

            double Lost(double value) => Happens(odds) ? double.NaN : value;
        }

        bool Happens(double logOdds) => random.NextDouble() < 1 / (1 + Math.Exp(-logOdds));
    }
}
