using System.Globalization;
using System.Xml.Linq;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A figure can be read without its report.</summary>
[Slow]
public sealed class FigureTests : InMemoryFolderTests
{
    private const string Long = "Trastuzumab deruxtecan with pertuzumab, after at least two earlier lines of therapy";
    private const string Cox = "cox | formula=Surv(days, status == 'dead') ~ ";
    private const string Curves = "survival | censoring=status == 'ltx' | formula=Surv(days, status == 'dead') ~ ";
    private const string Causes = "survival | formula=Surv(days, status == 'dead') ~ ";

    private const string Schema = $$"""
        {"fields": [
          {"name": "arm", "type": "string", "title": "Treatment",
            "categories": [{"value": "a", "label": "Usual care"}, {"value": "b", "label": "{{Long}}"}]},
          {"name": "region", "type": "string", "categories": ["Nordrhein-Westfalen_und_Rheinland-Pfalz_und_Baden-Wuerttemberg", "r1", "r2",
            "r3", "r4", "r5", "r6", "r7"]},
          {"name": "age", "type": "integer", "title": "Age", "unit": "years"}, {"name": "days", "type": "integer"},
          {"name": "status", "type": "string",
            "categories": ["alive", {"value": "dead", "label": "Death"}, {"value": "ltx", "label": "Liver transplant"}]}]}
        """;

    private static readonly string[] Regions = "Nordrhein-Westfalen_und_Rheinland-Pfalz_und_Baden-Wuerttemberg r1 r2 r3 r4 r5 r6 r7".Split(
        ' '
    );

    private Hospitals Sites =>
        field ??= new(Folder, Schema, [Lines(0), Lines(1), Lines(2)]) { Consents = [true, true, true], KeepsBooks = false };

    [Theory]
    [InlineData(Curves + "region", "region", "Baden-Wuerttemberg", "r7", "Log-rank p")]
    [InlineData(Curves + "I(age >= 60)", "Age (years) < 60 ≥ 60")]
    [InlineData(Curves + "I(age - 60 < -2.5)", "age - 60 ≥ -2.5 < -2.5")]
    [InlineData(Cox + "I(age >= 60) + strata(site)", "Heterogeneity between sites for Age (years), ≥ 60: p")]
    [InlineData(Curves + "I(age %in% 50:52)", "Age (years) other 50 or 51 or 52")]
    [InlineData(Cox + "I(age in [50, 51, 52])", "Age (years) other reference 50 or 51 or 52")]
    [InlineData(Curves + "I(region in ['r1', 'r2']) | where=region in ['r1', 'r2', 'r3']", "region r3 r1 or r2")]
    [InlineData(Causes + "arm | competing=status == 'ltx'", $"{Long}: Liver transplant", "Usual care: Death")]
    [InlineData(Cox + "I(arm == 'b') * age + region", $"Usual care reference {Long}", "interaction of Treatment and Age (years): p")]
    [InlineData(Cox + "arm + age + strata(site)", "adjusted for the other terms; stratified by site", "Heterogeneity between sites")]
    [InlineData("regression | formula=age ~ arm | propensity=arm ~ days", "Not adjusted for covariates; weighted by the propensity score")]
    public async Task Figure_LongLabelsAndConditions_AreWholeAndInWords(string question, params string[] expected)
    {
        var result = await AskAsync(question);

        AssertShows(result.Figure, expected);
        Assert.DoesNotMatch("==|…|true|false", TextOf(result.Figure));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(20, true)]
    public async Task Curves_OnGroupedTimes_SaySo(int step, bool isGrouped)
    {
        var result = await AskAsync($"{Curves}arm | step={step}");

        Assert.Equal(isGrouped, TextOf(result.Figure).Contains("Times are grouped", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Curves_Weighted_SaySoAndShowTheirHazardRatio()
    {
        var result = await AskAsync($"{Curves}arm | hazard-ratio=true | propensity=arm == 'b' ~ age | estimand=att");

        string[] ratio =
        [
            .. "hazard ratio,ratio low,ratio high".Split(',').Select(c => NumberText.Of(result.Column("coefficients", c)[0], 3)),
        ];
        string finding = $"Weighted hazard ratio, {Long} against Usual care: {ratio[0]} (95 % CI {ratio[1]} to {ratio[2]})";
        AssertShows(result.Figure, finding, "Weighted survival probability", "in the treated (ATT)", "at risk, without weights");
    }

    [Theory]
    [InlineData(Curves + "arm | propensity=arm == 'a' ~ age", "Treatment: Usual care")]
    [InlineData(Causes + "arm | competing=status == 'ltx' | propensity=arm != 'a' ~ age", $"Treatment: {Long}")]
    [InlineData(Cox + "arm | by-site=true | propensity=arm == 'b' ~ age", $"Treatment: {Long}")]
    [InlineData(Cox + "ifelse(age > 59, 1, 0) | propensity=ifelse(age > 59, 1, 0) ~ arm", "ifelse(age > 59, 1, 0) = 1")]
    public async Task Figures_OfTheEffectInTheTreated_NameTheirGroup(string question, string group)
    {
        var result = await AskAsync($"{question} | estimand=att");

        string[] others = [result.SiteFigure, .. result.FurtherFigures.Select(figure => figure.Svg)];
        Assert.All(others.Where(figure => figure is not "").Prepend(result.Figure), figure =>
            AssertShows(figure, $"(ATT), where the treated group is '{group}'")
        );
    }

    [Fact]
    public async Task Incidence_EachCause_HasAFileOfItsOwn()
    {
        var files = RunResults.FilesOf("", await AskAsync($"{Causes}arm | competing=status != 'alive'")).ToDictionary();

        AssertShows(files["result-cause-1-figure.svg"], "Cumulative incidence of Death", "cause-specific hazard");
        AssertShows(files["result-cause-2-figure.svg"], "Cumulative incidence of Liver transplant", Long);
        Assert.DoesNotMatch("Death|Log-rank", TextOf(files["result-cause-2-figure.svg"]));
    }

    [Fact]
    public async Task SiteForest_OfACoxModel_HasEventsADiamondAndCochransQ()
    {
        var result = await AskAsync($"{Cox}arm + age | by-site=true");

        var own = result.Tables[^1].Rows.Where(row => $"{row[1]}".StartsWith("coefficient", StringComparison.Ordinal)).SkipLast(1).ToList();
        double[] weights = [.. own.Select(row => Math.Pow((double)row[3]!, -2))];
        double[] estimates = [.. own.Select(row => (double)row[2]!)];
        double q =
            weights.Zip(estimates, (w, b) => w * b * b).Sum()
            - (Math.Pow(weights.Zip(estimates, (w, b) => w * b).Sum(), 2) / weights.Sum());
        string[] counts = [.. Sites.Rows.Select((rows, site) => $"site-{site} {rows.Count(IsDeath)} / 240")];
        AssertShows(result.SiteFigure, [.. counts, $"Heterogeneity: Q = {q:0.00} on 2 df", "Adjusted for Age; stratified by site."]);
        Assert.Equal(1, DiamondsIn(result.SiteFigure));
    }

    [Fact]
    public async Task SiteForest_ASiteWithOneArmAndFewEvents_WithholdsOnlyTheEvents()
    {
        int deaths = 0;
        Sites.Rows[1].RemoveAll(line => line[0] == 'b' || (IsDeath(line) && ++deaths > 3));

        var result = await AskAsync($"{Cox}arm | by-site=true");

        Assert.Contains(
            "of events are withheld",
            Assert.Single(result.Diagnostics, found => found.Is(StudyCodes.SiteFiguresWithheld)).Text
        );
        AssertShows(result.SiteFigure, "site-0 – / 240", "site-2 – / 240");
    }

    [Theory]
    [InlineData("age < 50", "age >= 50", "", true)]
    [InlineData("job == 'cook' and age > 0", "job in ['nurse', 'clerk']", "", true)]
    [InlineData("age / 10 < 5", "age / 10 >= 5", "", true)]
    [InlineData("age < 55", "age >= 50", "", false)]
    [InlineData("age / 10 < 6", "age / 10 >= 5", "", false)]
    [InlineData("age < 50", "age >= 50", " + age", false)]
    public async Task SubgroupForest_OnlyDisjointSubgroupsAdjustedAlike_AreTested(
        string one,
        string other,
        string covariates,
        bool isTested
    )
    {
        string plan = $$"""
            sites: [north, east, south, west]
            questions:
              all: {task: regression, formula: y ~ sex}
              one: {task: regression, formula: y ~ sex, where: "{{one}}"}
              other: {task: regression, formula: y ~ sex{{covariates}}, where: "{{other}}"}
            """;
        var sites = new PlannedSites(Folder);
        sites.Decide(plan);

        var report = await sites.RunAsync(plan);

        // Altman and Bland's test of two independent estimates.
        double difference = report.Column("one-coefficients", "coefficient")[1] - report.Column("other-coefficients", "coefficient")[1];
        double error = double.Hypot(
            report.Column("one-coefficients", "std. error")[1],
            report.Column("other-coefficients", "std. error")[1]
        );
        string figure = report.Parts[^1].Result.Figure;
        Assert.Equal(isTested, TextOf(figure).Contains("Test for interaction", StringComparison.Ordinal));
        AssertShows(figure, isTested ? $"Q = {Math.Pow(difference / error, 2):0.00} on 1 df" : "All");
        AssertShows(figure, covariates is "" ? ["Not adjusted for covariates."] : ["Other [2]", "[2] Adjusted for age."]);
        Assert.Equal(covariates is "" ? 1 : 0, DiamondsIn(figure));
    }

    [Theory]
    [InlineData("y ~ sex", "y ~ sex + age", "[1] Not adjusted for covariates.")]
    [InlineData("y ~ sex + I(age^2)", "y ~ sex + age", "[2] Adjusted for age (y ~ sex + age).")]
    [InlineData("y ~ sex, propensity: sex ~ age + I(age^2)", "y ~ sex, propensity: sex ~ age", "(y ~ sex; sex ~ age + I(age^2)).")]
    [InlineData("y ~ sex + I(age^2) + age", "y ~ sex + age + I(age^2)", null)]
    public async Task SubgroupForest_AnOverallModelAdjustedDifferently_IsNotTheDiamond(string overall, string subgroups, string? caption)
    {
        string plan = $$"""
            sites: [north, east, south, west]
            questions:
              all: {task: regression, formula: {{overall}}}
              young: {task: regression, formula: {{subgroups}}, where: "age < 50"}
              old: {task: regression, formula: {{subgroups}}, where: "age >= 50"}
            """;
        var sites = new PlannedSites(Folder);
        sites.Decide(plan);

        string figure = (await sites.RunAsync(plan)).Parts[^1].Result.Figure;

        Assert.Equal(1, DiamondsIn(figure));
        Assert.Equal(caption is not null, TextOf(figure).Contains("Combined", StringComparison.Ordinal));
        AssertShows(figure, caption is null ? ["All"] : ["All subgroups, adjusted or weighted differently All [1]", caption]);
    }

    [Fact]
    public void ValidationPlot_ALongLegend_IsWhole()
    {
        string label = $"{Long}; {Long}";

        AssertShows(
            ValidationPlot.Of([new(label, [(0, 0), (1, 1)], []), new("second", [(0, 0), (1, 1)], [])], ("x", "y")),
            label,
            "second"
        );
    }

    /// <summary>The texts are there, wherever lines break, and no text leaves the figure or touches another.</summary>
    private static void AssertShows(string figure, params string[] expected)
    {
        Assert.All(expected, text => Assert.Contains(WithoutSpaces(text), WithoutSpaces(TextOf(figure)), StringComparison.Ordinal));
        var root = XElement.Parse(figure);
        double height = Number(root.Attribute("viewBox")!.Value.Split(' ')[3]);
        var boxes = TextsIn(root).Where(text => text.Attribute("x") is not null).Select(BoxOf).ToList();
        Assert.All(boxes, box => Assert.True(box is { Left: > -1, Right: < SvgCanvas.Width + 1, Y: >= 10 } && box.Y < height, box.Text));
        Assert.All(boxes, a => Assert.Single(boxes, b => a.Left < b.Right && b.Left < a.Right && Math.Abs(a.Y - b.Y) < 12));

        static string WithoutSpaces(string text) => text.Replace(" ", "", StringComparison.Ordinal);
    }

    private static (string Text, double Left, double Right, double Y) BoxOf(XElement text)
    {
        double width = FigureText.WidthOf(text.Value, text.Attribute("font-weight") is not null);
        double left = Number(text.Attribute("x")!.Value) - (width / 2 * Array.IndexOf(["start", "middle", "end"], AnchorOf(text)));
        return (text.Value, left, left + width, Number(text.Attribute("y")!.Value));

        static string AnchorOf(XElement text) => text.Attribute("text-anchor")!.Value;
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static IEnumerable<XElement> TextsIn(XElement root) => root.Elements().Where(element => element.Name.LocalName == "text");

    private static string TextOf(string figure) => string.Join(' ', TextsIn(XElement.Parse(figure)).Select(text => text.Value));

    private static int DiamondsIn(string figure) => XElement.Parse(figure).Elements("polygon").Count();

    private static bool IsDeath(string line) => line.EndsWith("dead", StringComparison.Ordinal);

    private static string[] Lines(int site)
    {
        var random = new Random(site);
        List<string> lines = ["arm,region,age,days,status"];
        for (int row = 0; row < 240; row++)
        {
            int age = random.Next(40, 80);
            bool isTreated = random.Next(120) < age;
            double death = -Math.Log(1 - random.NextDouble()) * (isTreated ? 90 : 60) * Math.Exp((60 - age) / 50.0) * (1 + (row % 8 / 8.0));
            double transplant = -Math.Log(1 - random.NextDouble()) * 600;
            double exit = Math.Min(Math.Min(death, transplant), 100);
            string cause = death < transplant ? "dead" : "ltx";
            lines.Add($"{(isTreated ? 'b' : 'a')},{Regions[row % 8]},{age},{Math.Ceiling(exit)},{(exit < 100 ? cause : "alive")}");
        }

        return [.. lines];
    }

    private Task<TaskResult> AskAsync(string question) => Sites.AskAsync($"{question} | level=audited");
}
