using System.Globalization;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Analytics.Tests.Truth;
using DemoFl.Reporting;
using MathNet.Numerics.LinearAlgebra;
using MathNet.Numerics.Statistics;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>Imputed models beside their known truth. <c>scripts/differential imputation</c> draws 300 studies.</summary>
[Slow]
public sealed class ImputationTruthTests(ITestOutputHelper output) : InMemoryFolderTests
{
    private const string BreastSchema = """
        {"fields": [
          {"name": "dtime", "type": "integer"}, {"name": "death", "type": "boolean"}, {"name": "age", "type": "integer"},
          {"name": "hormon", "type": "boolean"}, {"name": "size", "type": "string", "categories": ["<=20", "20-50", ">50"]},
          {"name": "nodes", "type": "integer"}, {"name": "pgr", "type": "integer"}]}
        """;

    public static bool HasDraws => Cohorts.Draws is not null;

    public static TheoryData<string> Scenarios => [.. ImputationScenarios.All.Keys];

    /// <summary>One large study shows a bias of about a tenth.</summary>
    [Theory]
    [MemberData(nameof(Scenarios))]
    public void Impute_ALargeStudy_FindsTheTruth(string name)
    {
        var scenario = ImputationScenarios.All[name];

        var result = Run(scenario, imputations: 3, TestSeeds.First, rows: 6_000);

        foreach (var (term, truth) in scenario.Truth)
        {
            var estimate = EstimateOf(result, term);
            Assert.InRange(estimate.Value, truth - (4 * estimate.Error), truth + (4 * estimate.Error));
        }
    }

    /// <summary>The bias is within three standard errors of the simulation, and the 95 % intervals cover 92 to 98 %.</summary>
    [Theory(SkipUnless = nameof(HasDraws), Skip = "scripts/differential imputation runs this.")]
    [MemberData(nameof(Scenarios))]
    public void Impute_ManyStudies_HasNoBiasAndTheStatedCoverage(string name)
    {
        var scenario = ImputationScenarios.All[name];

        var results = RunMany(scenario);

        output.WriteLine($"{name}: {results.Length} of {Cohorts.Draws} studies are answered");
        List<string> failures = [];
        foreach (var (term, truth) in scenario.Truth)
        {
            var estimates = Array.ConvertAll(results, result => EstimateOf(result, term));
            var (mean, deviation) = estimates.Select(estimate => estimate.Value).MeanStandardDeviation();
            double error = deviation / Math.Sqrt(results.Length);
            double coverage = CoverageOf(results, term, truth);
            string line = $"{name}, {term}: {mean:0.000} for {truth}, simulation error {error:0.0000}, coverage {coverage:0.000}";
            output.WriteLine(line);
            if (Math.Abs(mean - truth) > 3 * error || coverage is < 0.92 or > 0.98)
            {
                failures.Add(line);
            }
        }

        Assert.Empty(failures);
    }

    /// <summary>The change from z depends on x only given z, so an imputation model without z would find no effect.</summary>
    [Fact]
    public void Impute_ACovariateThatTheOutcomeReads_PredictsTheOthers()
    {
        var scenario = new ImputationScenario("I(y - z) ~ x + z", [], chance =>
        {
            double z = chance.Normal(0, 12);
            double x = chance.Normal(z / 6);
            return [new(chance.Lost(x, signal: 0.5), z, chance.Normal((3 * x) + (0.2 * z)))];
        });

        Assert.InRange(EstimateOf(Run(scenario, imputations: 5, seed: 1, rows: 900), "x").Value, 2.7, 3.3);
    }

    /// <summary>A user of mice lists the outcome among the predictors.</summary>
    [Fact]
    public void Impute_TheOutcomeListedAsAuxiliary_ChangesNothing()
    {
        var plain = ImputationScenarios.All["Cox, with an interaction"];
        var listing = plain with { Keys = question => question with { Impute = "time, died" } };

        Assert.Equal(EstimateOf(Run(plain, 2, seed: 1, rows: 600), "x"), EstimateOf(Run(listing, 2, seed: 1, rows: 600), "x"));
    }

    /// <summary>Hardly any person has two different values, because hardly any is ever exposed.</summary>
    [Fact]
    public void Impute_ARareExposureAtSingleVisits_IsNotTakenForAPersonsValue()
    {
        var scenario = new ImputationScenario("y ~ b + (1 | person)", [], chance =>
        {
            double own = chance.Normal();
            double[] exposures = [.. Enumerable.Range(0, 4).Select(_ => chance.Risk(0.012))];
            return [.. exposures.Select(b => new DrawnRow(0, 0, chance.Normal(own + (3 * b))) { B = chance.Lost(b, signal: 0) })];
        });

        var estimate = EstimateOf(Run(scenario, imputations: 3, seed: 1, rows: 12_000), "b[T.yes]");

        Assert.InRange(estimate.Value, 3 - (3 * estimate.Error), 3 + (3 * estimate.Error));
    }

    /// <summary>The variance of the clusters' intercepts only creeps towards 0, which must not hold the chain up.</summary>
    [Theory]
    [InlineData("y ~ x + cluster(person)")]
    [InlineData("died ~ x + cluster(person)")]
    public void Impute_ClustersThatDoNotDiffer_Converges(string formula)
    {
        var scenario = new ImputationScenario(formula, [], chance =>
        {
            double[] values = [chance.Normal(), chance.Normal(), chance.Normal()];
            return [.. values.Select(x => new DrawnRow(chance.Lost(x, signal: 0), 0, chance.Normal(x)) { Died = chance.Odds(x) })];
        });

        var estimate = EstimateOf(Run(scenario, imputations: 3, seed: 1, rows: 9_000), "x");

        Assert.InRange(estimate.Value, 1 - (3 * estimate.Error), 1 + (3 * estimate.Error));
    }

    [Fact]
    public void Impute_AnInteractionBesideSkewedResiduals_IsRefused()
    {
        var scenario = ImputationScenarios.All["linear, with a skewed outcome"] with { Formula = "y ~ b * z" };

        Assert.Contains("transform the outcome", RefusalOf(scenario, rows: 1_500), StringComparison.Ordinal);
    }

    /// <summary>An imputation would explain the wider arm's residuals by x, and so invent an interaction.</summary>
    [Fact]
    public void Impute_ArmsOfUnequalSpread_RefusesOnlyTheirInteraction()
    {
        var scenario = new ImputationScenario("y ~ x * b", [], chance =>
        {
            double x = chance.Normal();
            double b = chance.Risk(0.5);
            return [new(chance.Lost(x, signal: 0), 0, chance.Normal(x, 1 + b)) { B = b }];
        });

        var additive = EstimateOf(Run(scenario with { Formula = "y ~ x + b" }, imputations: 3, seed: 1, rows: 3_000), "x");

        Assert.Contains("differ in their spread", RefusalOf(scenario, rows: 3_000), StringComparison.Ordinal);
        Assert.InRange(additive.Value, 1 - (3 * additive.Error), 1 + (3 * additive.Error));
    }

    [Fact]
    public void Impute_AValueAtOneVisitOfEachPerson_IsRefused()
    {
        var scenario = new ImputationScenario("y ~ x + cluster(person)", [], chance =>
            [new(chance.Normal(), 0, chance.Normal()), new(double.NaN, 0, chance.Normal())]
        );

        Assert.Contains("whether it changes", RefusalOf(scenario, rows: 600), StringComparison.Ordinal);
    }

    [Fact]
    public void Impute_ANumberThatIsNearlyAlwaysZero_IsRefused()
    {
        var scenario = new ImputationScenario("y ~ x", [], chance => [new(chance.Lost(chance.Risk(0.002), signal: 0), 0, chance.Normal())]);

        Assert.Contains("values are equal", RefusalOf(scenario, rows: 18_000), StringComparison.Ordinal);
    }

    /// <summary>The stored coefficients of a model of censoring would be that person's covariates.</summary>
    [Fact]
    public void Impute_WithOneCensoredPerson_StoresNoModelOfCensoring()
    {
        var scenario = new ImputationScenario("Surv(time, died) ~ x + z", [], chance =>
            [new(chance.Lost(chance.Normal(), signal: 0), chance.Normal(), 0) { Time = chance.Wait(0), Died = 1 }]
        );

        Assert.Equal(LongestSumWith(censored: 0), LongestSumWith(censored: 1));
        Assert.True(LongestSumWith(censored: 20) > LongestSumWith(censored: 1));

        int LongestSumWith(int censored)
        {
            double[][][] sites = scenario.SitesOf(seed: 1, rows: 300);
            Array.ForEach(sites[0][..censored], row => row[DrawnRow.DiedField] = 0);
            return StudyEngine.Run(scenario.QuestionOf(imputations: 2), sites).State.Sums.Max(sum => sum.Length);
        }
    }

    [Fact]
    public void Impute_AColumnThatHardlyAnyRowHas_IsRefusedForNotConverging()
    {
        var scenario = new ImputationScenario("died ~ x", [], chance =>
        {
            double x = chance.Normal();
            return [new(chance.Lost(x, signal: 5.2), 0, 0) { Died = chance.Odds(x / 2) }];
        });

        Assert.Contains("have not converged", RefusalOf(scenario, rows: 6_000), StringComparison.Ordinal);
    }

    /// <summary>Values are deleted from a real table, so its whole fit is the truth. The nodes are skewed, and often zero.</summary>
    [RPackagesFact("survival")]
    public async Task Impute_ARealTableWithDeletedValues_FindsTheFitOfTheWholeTable()
    {
        const string Terms = "age + hormon + size + log(nodes + 1) + pgr";
        string printed = await Cohorts.RunRAsync("deleted.R", Folder["rotterdam.csv"], Terms);
        var sites = Cohorts.SitesOf(Folder, await File.ReadAllLinesAsync(Folder["rotterdam.csv"]), BreastSchema);

        var result = await sites.AskAsync($"cox | formula=Surv(dtime, death) ~ {Terms} | imputations=10 | level=audited");

        string[] lines = printed.Trim().Split('\n');
        Assert.Equal(lines.Length, result.Column("coefficients", "coefficient").Length);
        foreach (var (term, line) in lines.Index())
        {
            double[] whole = [.. line.Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture))];
            double error = result.Column("coefficients", "std. error")[term];
            double distance = (result.Column("coefficients", "coefficient")[term] - whole[0]) / error;
            output.WriteLine(
                $"Term {term + 1}: {distance:0.00} standard errors from the whole fit, with {error / whole[1]:0.00} of its error."
            );
            Assert.InRange(distance, -1.5, 1.5);
            Assert.InRange(error / whole[1], 1, 1.8);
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

    /// <summary>The expected values are those of <c>mice::pool.scalar(Q, U, n = 202, k = 2)</c> and <c>pt</c>.</summary>
    [Fact]
    public void Pool_RiskDifferences_TakesTheTDistribution()
    {
        RiskEstimate[] fits = [new(0.10, 0.02), new(0.05, 0.02), new(0.08, 0.03)];

        var pooled = RubinPool.Of(fits, completeFreedom: 200);

        Assert.Equal(5.218356141451, pooled.Freedom, 1e-8);
        Assert.Equal(0.09439122072074, pooled.Distribution.Tails(pooled.Value / pooled.Error), 1e-9);
    }

    /// <summary>The expected values are those of <c>mitml::testConstraints(qhat = Q, uhat = U, df.com = 50)</c>, which D1 calls.</summary>
    [Fact]
    public void TestsOf_TwoCoefficients_HasReitersDegreesOfFreedom()
    {
        double[][] estimates = [.. ((double[])[1.2, 0.3, 1.5, 0.1, 0.9, 0.6, 1.4, 0.2, 1.1, 0.5]).Chunk(2)];
        var covariance = CreateMatrix.Dense(2, 2, [0.2, 0.05, 0.05, 0.3]);

        object?[] test = new RubinPool(estimates, Enumerable.Repeat(covariance, 5), 50).TestsOf([("both", [0, 1])]).Rows[0];

        Assert.Equal(2.823157061936, (double)test[1]!, 1e-9);
        Assert.Equal(21.41987384996, (double)test[3]!, 1e-8);
        Assert.Equal(0.08161337333903, (double)test[4]!, 1e-9);
    }

    private static TaskResult Run(ImputationScenario scenario, int imputations, int seed, int rows)
    {
        var replay = StudyEngine.Run(scenario.QuestionOf(imputations), scenario.SitesOf(seed, rows));
        return replay.Result ?? throw new InvalidOperationException($"Seed {seed} is refused: {replay.Refusal}");
    }

    /// <summary>The results of the studies that are not refused.</summary>
    private static TaskResult[] RunMany(ImputationScenario scenario)
    {
        var seeds = Enumerable.Range(TestSeeds.First, Cohorts.Draws!.Value).AsParallel().AsOrdered();
        var question = scenario.QuestionOf(imputations: 5);
        var results = seeds.Select(seed => StudyEngine.Run(question, scenario.SitesOf(seed, scenario.Rows)).Result);
        return [.. results.OfType<TaskResult>()];
    }

    /// <summary>A refused study counts as one whose interval misses the truth.</summary>
    private static double CoverageOf(TaskResult[] results, string term, double truth)
    {
        var estimates = results.Select(result => EstimateOf(result, term));
        return estimates.Count(estimate => estimate.Low <= truth && truth <= estimate.High) / (double)Cohorts.Draws!.Value;
    }

    private static string? RefusalOf(ImputationScenario scenario, int rows) =>
        StudyEngine.Run(scenario.QuestionOf(imputations: 2), scenario.SitesOf(seed: 1, rows)).Refusal;

    private static Coefficient EstimateOf(TaskResult result, string term)
    {
        double[] cells = [.. result.Tables[0].Rows.Single(row => term.Equals(row[0]))[1..7].Cast<double>()];
        return new Coefficient(term, cells[0], cells[1], cells[2], cells[3], cells[4], cells[5]);
    }
}
