using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>In a project with default terms, neither a total of two sites nor a failure shows a site's figures unasked.</summary>
[Slow]
public sealed class SiteExposureTests : InMemoryFolderTests
{
    private const string FewSites = "Too few other sites";
    private const string MayFail = "The question fails if";

    private const string Schema = """
        {"fields": [{"name": "bp", "type": "number"}, {"name": "age", "type": "number"}, {"name": "lab", "type": "number"},
          {"name": "change", "type": "number"}, {"name": "status", "type": "integer"}, {"name": "died", "type": "boolean"},
          {"name": "arm", "type": "string", "categories": ["a", "b", "c"]}]}
        """;

    [Theory]
    [InlineData("table-one | columns=bp | where=age > 70")]
    [InlineData("regression | formula=bp ~ died | where=age > 70")]
    [InlineData("cox | formula=Surv(bp, died) ~ age | where=age > 70")]
    [InlineData("table-one | columns=bp | by=arm")]
    [InlineData("survival | formula=Surv(bp, died) ~ arm")]
    [InlineData("regression | formula=bp ~ arm")]
    public async Task Ask_OnlyTwoSitesHaveASubgroup_AsksEachOfThemOnce(string question)
    {
        var project = Project();
        await Assert.ThrowsAsync<NoAnswerException>(() => project.AskAsync(question));
        project.Approves = _ => true;

        await project.AskAsync(question);

        Assert.Equal([0, 1], SitesAskedAbout(project, FewSites));
        Assert.Equal(2, project.Approved.Count(approved => approved.Site < 2));
    }

    [Fact]
    public async Task Ask_OnlyTwoSitesHaveAColumn_TheThirdOwnersApprovalIsNotEnough()
    {
        var project = Project();
        project.Approves = request => !IsAbout(request, FewSites);
        await Assert.ThrowsAsync<NoAnswerException>(() => project.AskAsync("table-one | columns=bp,lab"));
        project.Approves = _ => true;

        await project.AskAsync("table-one | columns=bp,lab");

        Assert.Equal([0, 1], SitesAskedAbout(project, FewSites));
    }

    [Fact]
    public async Task Ask_OnlyTwoSitesHaveASubgroup_NoStateHasItsRowsBeforeTheirConsent()
    {
        var project = Project();
        List<double> stored = [];
        project.Tamper = state =>
        {
            stored.AddRange(PlanState.In(state.Content).Sums.SelectMany(sum => sum));
            return state;
        };

        await Assert.ThrowsAsync<NoAnswerException>(() => project.AskAsync("table-one | columns=bp | where=age > 70"));

        Assert.All(stored, value => Assert.InRange(value, 0, 1));
    }

    [Theory]
    [InlineData("regression | formula=I(bp - 83) ~ age | family=poisson")]
    [InlineData("regression | formula=I(bp - 50) ~ age | family=poisson")]
    [InlineData("regression | formula=excess ~ age | family=poisson | derive=excess = 300 - bp")]
    [InlineData("regression | formula=I(round(bp, -3) - 1) ~ age | family=poisson")]
    [InlineData("regression | formula=I(change + 90) ~ age | family=poisson")]
    [InlineData("regression | formula=change ~ age | family=poisson | where=bp > 120")]
    [InlineData("regression | formula=change ~ log(bp - 50) | family=poisson")]
    [InlineData("regression | formula=I(floor(bp / 300)) ~ age | family=binomial")]
    [InlineData("regression | formula=died ~ age | weights=bp - 50")]
    [InlineData("survival | formula=Surv(bp - 50, died) ~ 1")]
    [InlineData("survival | formula=Surv(bp, status) ~ 1 | where=age < 50")]
    [InlineData("cox | formula=Surv(age / 10, bp, died) ~ change")]
    [InlineData("cox | formula=Surv(bp, died) ~ log(age - 10) | imputations=2")]
    [InlineData("table-one | columns=I(bp * 1e18)")]
    public async Task Ask_OneValueCouldMakeItFail_WaitsWhetherOrNotItWould(string question)
    {
        var project = Project();
        List<Ask> requests = [];
        project.Approves = request =>
        {
            requests.Add(request);
            return false;
        };

        var refusal = await Assert.ThrowsAsync<NoAnswerException>(() => project.AskAsync(question));

        Assert.Equal("the question waits for an owner", refusal.Message);
        Assert.Contains(Assert.Single(requests).Details, line => line.Contains(MayFail, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("regression | formula=bp ~ age | family=poisson | where=age < 50")]
    [InlineData("regression | formula=I(status == 2) ~ log(bp) + I(age^2) + sqrt(age)")]
    [InlineData("regression | formula=ifelse(status == 2, 1, 0) ~ scale(bp) | family=binomial")]
    [InlineData("regression | formula=log(bp + 1) ~ ns(age, knots = 50, Boundary.knots = c(35, 65))")]
    [InlineData("survival | formula=Surv(bp / 365.25, died) ~ 1 | where=age < 50")]
    [InlineData("cox | formula=Surv(years, status == 2) ~ change | derive=years = round(bp / 12, 1)")]
    [InlineData("cox | formula=Surv(age, bp, died) ~ change | where=bp > 140")]
    [InlineData("cox | formula=Surv(bp, died) ~ log(age) + cut(change, c(-Inf, 0, Inf)) | imputations=2")]
    [InlineData("cox | formula=Surv(bp, died) ~ log(lab + 1) | imputations=2")]
    public async Task Ask_NoValueCanMakeItFail_HasNoSuchFinding(string question)
    {
        var project = Project();
        project.Approves = _ => true;

        await project.AskAsync(question);

        var details = project.Approved.SelectMany(approved => approved.Request.Details);
        Assert.DoesNotContain(details, line => line.Contains(MayFail, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Ask_APlainColumnDoesNotSuitItsRole_FailsWithoutARequest()
    {
        var refusal = await Assert.ThrowsAsync<NoAnswerException>(() => Project().AskAsync("survival | formula=Surv(bp, status) ~ 1"));

        Assert.Contains("the values do not suit the question", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_AnApprovedFormulaThatSuitsAllRows_CoversOtherFiltersButNoOtherNumber()
    {
        var project = Project();
        project.Approves = _ => true;

        await project.AskAsync("cox | formula=Surv(bp - 50, died) ~ change");
        await project.AskAsync("cox | formula=Surv(bp - 50, died) ~ change | where=age < 50");
        Assert.Equal([0, 1, 2], SitesAskedAbout(project, MayFail));
        await project.AskAsync("cox | formula=Surv(bp - 51, died) ~ change");

        Assert.Equal([0, 0, 1, 1, 2, 2], SitesAskedAbout(project, MayFail));
    }

    private static bool IsAbout(Ask request, string finding) => request.Summary!.Worst.Text.StartsWith(finding, StringComparison.Ordinal);

    private static IEnumerable<int> SitesAskedAbout(ProjectSites project, string finding) =>
        project.Approved.Where(approved => IsAbout(approved.Request, finding)).Select(approved => approved.Site).Order();

    /// <summary>The last site has nobody over 70, nobody in arm c, and no lab values.</summary>
    private ProjectSites Project()
    {
        var random = new Random(3);
        var sites = new Hospitals(Folder, Schema, [.. Enumerable.Range(0, 3).Select(TableOf)]);
        return new ProjectSites(Folder, sites, Risk.Low, $"schema={Folder["schema.json"]}");

        string[] TableOf(int site) => ["bp,age,lab,change,status,died,arm", .. Enumerable.Range(0, 150).Select(_ => LineOf(site == 2))];

        string LineOf(bool isLast)
        {
            int age = random.Next(30, isLast ? 70 : 80);
            string lab = isLast ? "" : $"{random.Next(100)}";
            char arm = "abc"[random.Next(isLast ? 2 : 3)];
            return $"{random.Next(80, 200)},{age},{lab},{random.Next(-20, 20)},{random.Next(3)},{random.Next(2) == 0},{arm}";
        }
    }
}
