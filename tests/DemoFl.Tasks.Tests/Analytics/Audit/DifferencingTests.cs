using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Reporting;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>Ordinary answers that expose a person or a site at level audited, and do not with default settings.</summary>
[Slow]
public sealed class DifferencingTests : InMemoryFolderTests
{
    private const string Audited = " | level=audited";
    private const string Robust = "regression | formula=y ~ sex + stage | robust=true";

    private const string StageSchema = """
        {"fields": [
          {"name": "sex", "type": "string", "categories": ["m", "f"]}, {"name": "stage", "type": "string", "categories": ["II", "I"]},
          {"name": "age", "type": "integer"}, {"name": "y", "type": "number"}, {"name": "ill", "type": "boolean"}]}
        """;

    [Fact]
    public async Task Ask_OneOfFourSitesLacksAColumn_ShowsItsTotalOnlyAfterOneApproval()
    {
        const string Complete = "table-one | columns=y | complete=age";
        var sites = WithoutAgesAtOne(4);
        double ofAll = TotalOf(await sites.AskAsync($"table-one | columns=y{Audited}"));
        double ofOthers = TotalOf(await sites.AskAsync(Complete + Audited));
        Assert.Equal(sites.Rows[1].Sum(row => int.Parse(row.Split(',')[^1], null)), ofAll - ofOthers, 1e-6);

        Assert.Contains("lacks a column", await sites.RefusalAsync("table-one | columns=y,age"), StringComparison.Ordinal);
        Assert.Contains("lacks a column", await sites.RefusalAsync("regression | columns=age"), StringComparison.Ordinal);

        var approvals = sites.SourceOf(1).Approvals;
        approvals.Decide(Assert.Single(approvals.All), RequestState.Approved);
        await sites.AskAsync("table-one | columns=y,age");
        await sites.AskAsync("regression | formula=y ~ age");
    }

    [Fact]
    public async Task Statistics_OneOfSixSitesLacksAColumn_HaveNoSumsOfCompleteRows()
    {
        var sites = WithoutAgesAtOne(6);

        Assert.NotNull((await sites.AskAsync($"statistics{Audited}")).Details["correlations"]);
        Assert.Null((await sites.AskAsync("statistics")).Details["correlations"]);
    }

    [Fact]
    public async Task Statistics_TheTableHasGrown_HaveNoSecondExactHistogram()
    {
        var sites = new Hospitals(Folder);
        Assert.True(HasExactBins(await sites.AskAsync("statistics")));
        Assert.True(HasExactBins(await sites.AskAsync("statistics")));

        sites.Rows.ForEach(rows => rows.AddRange(rows[..40]));
        var grown = await sites.AskAsync("statistics");

        Assert.False(HasExactBins(grown));
        Assert.NotNull(grown.Details["columns"]![0]!["mean"]);

        static bool HasExactBins(TaskResult result) => (bool)result.Details["columns"]![0]!["cells"]![0]!["rows"]!["exact"]!;
    }

    [Theory]
    [InlineData("")]
    [InlineData(" range=0,1000 bins=100")]
    public async Task Histogram_WithoutALevel_StoresNoOutliersBin(string range)
    {
        var sites = new Hospitals(Folder);
        sites.Rows[0].Add("777,,cook,f,5");

        var result = await sites.AskAsync($"histogram column=age{range}");

        Assert.Contains(1, sites.Seen[^1].Sum);
        Assert.DoesNotContain(HistogramState.In(sites.Seen[^1].State.Content).Counts!, count => count is > 0 and < 10);
        Assert.Equal(451, result.Column("bins", "rows").Sum());
    }

    [Fact]
    public async Task Regression_TheOnlyWomanAtAStage_HasHerResidualInTheRobustCovariance()
    {
        var sites = WithWomenAtStageOne(1);

        var result = await sites.AskAsync(Robust + Audited);

        var design = CreateMatrix.DenseOfRows(sites.Rows.SelectMany(rows => rows).Select(DesignOf));
        var products = design.TransposeThisAndMultiply(design);
        var terms = result.Tables.Single(table => table.Name == "covariance").Columns.Skip(1);
        var covariance = CreateMatrix.DenseOfColumnArrays(terms.Select(term => result.Column("covariance", term)));
        double residual = Math.Sqrt((products * covariance * products)[1, 2]);
        Assert.Equal(97, result.Column("coefficients", "coefficient").Sum() + residual, 1e-6);

        static IEnumerable<double> DesignOf(string row) => [1, row[0] == 'f' ? 1 : 0, row.Split(',')[1] == "I" ? 1 : 0];
    }

    [Theory]
    [InlineData(Robust, 1, true)]
    [InlineData(Robust, 2, false)]
    [InlineData("regression | formula=ill ~ sex + stage + age", 1, true)]
    [InlineData("regression | formula=ill ~ sex + stage", 1, false)]
    [InlineData("regression | formula=y ~ sex + stage + age", 1, false)]
    public async Task Regression_AUniquePairOfCategories_NeedsAnOwnerIfItsSumsShowHerValues(string question, int women, bool waits)
    {
        var sites = WithWomenAtStageOne(women);

        var refusal = await Record.ExceptionAsync(() => sites.AskAsync(question));

        Assert.Equal(waits, refusal?.Message.Contains("alone has a pair", StringComparison.Ordinal) ?? false);
        Assert.Equal(waits, refusal is not null);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public async Task Regression_InAProject_AsksTheOwnerOfAUniquePairOnce(int women, int decisions)
    {
        var project = ProjectOn(WithWomenAtStageOne(women));

        await project.AskAsync(Robust);
        await project.AskAsync("regression | formula=y ~ stage + sex | robust=true");

        Assert.Equal(decisions, project.Approved.Count);
        Assert.All(project.Approved, approved => Assert.Equal(0, approved.Site));
    }

    [Theory]
    [InlineData("complete=age")]
    [InlineData("where=sex == 'm'")]
    public async Task Ask_InAProjectWithoutOneSitesRows_AsksItsOwnerOnce(string selection)
    {
        var sites = WithoutAgesAtOne(3);
        sites.Rows[1].RemoveAll(row => row.Contains(",m,", StringComparison.Ordinal));
        var project = ProjectOn(sites);

        await project.AskAsync($"table-one | columns=y | {selection}");
        await project.AskAsync($"table-one | columns=job | {selection}");

        var (_, request) = Assert.Single(project.Approved, approved => approved.Site == 1);
        Assert.Contains("has none of your rows", request.Summary!.Worst.Text, StringComparison.Ordinal);

        // Each of the two others can compute the other's figures of each column.
        Assert.Equal([0, 0, 1, 2, 2], project.Approved.Select(approved => approved.Site).Order());
    }

    /// <summary>The missing values of each group are that site's own patients.</summary>
    [Fact]
    public async Task TableOne_InAProjectAColumnThatOneOfThreeSitesLacks_AsksEachOwnerOnce()
    {
        var project = ProjectOn(WithoutAgesAtOne(3));

        await project.AskAsync("table-one | columns=age,y | by=sex");
        await project.AskAsync("table-one | columns=age,job");

        Assert.Equal([0, 1, 2], project.Approved.Select(approved => approved.Site).Order());
    }

    [Fact]
    public async Task TableOne_AColumnThatOnlyOneSiteHas_IsSuppressedAndNeverSummed()
    {
        var sites = WithoutAgesAtOne(3);
        sites.Rows[2] = sites.Rows[2].ConvertAll(WithoutAge);
        double total = sites.Rows[0].Sum(row => double.Parse(row.Split(',')[0], null));

        var result = await sites.AskAsync($"table-one | columns=age,y{Audited}");

        var stored = StudyState.In(sites.Seen[^1].State.Content).Sums.SelectMany(sum => sum);
        Assert.DoesNotContain(stored, value => Math.Abs(value - total) < 1e-6);
        Assert.Contains(result.Diagnostics, found => found.Text.StartsWith("'age' is suppressed: all its", StringComparison.Ordinal));
        Assert.Single(result.Column("numbers", "mean"), double.IsFinite);
    }

    /// <summary>Outside a project, this is the auditor's admitted gap.</summary>
    [Fact]
    public async Task Ask_InAProjectAPatientIsAloneInACategoryAtTheirSite_ReadsNobody()
    {
        var auditor = new Auditor(new PlantedTable(seed: 1, oddShare: 1)) { ProjectRisk = Risk.Low };

        Assert.Equal(Finding.Nothing, await auditor.RunAsync(new("table", ["rural"]), new("table", ["urban"])));
    }

    [Fact]
    public async Task BySite_TwoTablesOfAProjectDifferByOnePatient_WithholdsTheSecond()
    {
        const string All = "table-one | columns=load | by-site=true";
        const string Complete = $"{All} | complete=gap";
        var table = new PlantedTable(seed: 1, oddShare: 1);
        int site = table.Sites[table.Patient];
        using var other = TemporaryFolder.InMemory();
        var unprotected = table.In(other, load: 777);
        var sites = table.In(Folder, load: 777);
        unprotected.IsAudited = true;
        unprotected.Consents = [true, true, true];
        sites.Consents = [true, true, true];
        var project = new ProjectSites(Folder, sites, Risk.Medium);

        double ofAll = OwnTotalOf(await unprotected.AskAsync(All + Audited));
        Assert.Equal(777, ofAll - OwnTotalOf(await unprotected.AskAsync(Complete + Audited)), 1e-6);
        Assert.Equal(ofAll, OwnTotalOf(await project.AskAsync(All)));
        Assert.Equal(double.NaN, OwnTotalOf(await project.AskAsync(Complete)));

        double OwnTotalOf(TaskResult result)
        {
            var own = result.Tables.Where(found => found.Name == "by-site").SelectMany(found => found.Rows);
            var figures = own.Where(row => $"{row[0]}" == $"site-{site}" && $"{row[1]}" is "load: n" or "load: mean" && row[2] is double);
            double[] factors = [.. figures.Select(row => (double)row[2]!)];
            return factors is [var count, var mean] ? count * mean : double.NaN;
        }
    }

    private static double TotalOf(TaskResult table) => table.Column("numbers", "n")[0] * table.Column("numbers", "mean")[0];

    private static string WithoutAge(string row) => row[row.IndexOf(',', StringComparison.Ordinal)..];

    private ProjectSites ProjectOn(Hospitals sites) =>
        new(Folder, sites, Risk.Low, $"schema={Folder["schema.json"]}") { Approves = _ => true };

    private Hospitals WithoutAgesAtOne(int count)
    {
        var sites = new Hospitals(Folder, count);
        sites.Rows[1] = sites.Rows[1].ConvertAll(WithoutAge);
        return sites;
    }

    /// <summary>Each of the first sites has one woman at stage I, whose y is 97.</summary>
    private Hospitals WithWomenAtStageOne(int women)
    {
        var random = new Random(1);
        string[] cells = ["m,II", "f,II", "m,I"];
        return new Hospitals(Folder, StageSchema, [.. Enumerable.Range(0, 3).Select(TableOf)]);

        string[] TableOf(int site) =>
            ["sex,stage,age,y,ill", .. Enumerable.Range(0, 90).Select(RowOf), .. site < women ? ["f,I,61,97,yes"] : (string[])[]];

        string RowOf(int row) => $"{cells[row % 3]},{random.Next(40, 80)},{random.Next(20, 90)},{(random.Next(2) == 0 ? "yes" : "no")}";
    }
}
