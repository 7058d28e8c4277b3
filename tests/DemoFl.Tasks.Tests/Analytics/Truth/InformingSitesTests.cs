using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Consent;

namespace DemoFl.Analytics.Tests.Truth;

[Slow]
public sealed class InformingSitesTests : InMemoryFolderTests
{
    private const string Plan =
        "sites: [north, east, south, west]\nquestions:\n  jobs: {task: regression, formula: y ~ job + strata(site)}";

    [Theory]
    [InlineData("cox | formula=Surv(y, sex) ~ age", ",m,", "age")]
    [InlineData("cox | formula=Surv(y, sex) ~ age + job", "cook", "job[T.cook]")]
    [InlineData("regression | formula=y ~ job + strata(site)", "clerk", "job[T.nurse]")]
    [InlineData("regression | formula=y ~ job * sex + strata(site)", "clerk,f", "job[T.cook]:sex[T.m]")]
    public async Task Model_OneSiteAloneHasSomeRows_IsRefusedAtStrictAndOtherwiseWarns(string question, string rows, string term)
    {
        var sites = OnlyFirstHas(WithMenAsEvents(new Hospitals(Folder, rows: 360)), rows);

        Assert.Contains("only 1 of the 3 sites", await sites.RefusalAsync(question), StringComparison.Ordinal);
        var result = await sites.AskAsync($"{question} | level=audited");
        Assert.Equal(1, (long)result.Details["informingSites"]![term]!);
        Assert.Contains(result.Diagnostics, found => found.Code == "few-sites-inform");
    }

    [Fact]
    public async Task LogRank_AllEventsAtOneSite_IsWithheldAtStrict()
    {
        var result = await OnlyFirstHas(WithMenAsEvents(new Hospitals(Folder)), ",m,").AskAsync("survival | formula=Surv(y, sex) ~ job");

        Assert.Equal([double.NaN], result.Column("tests", "statistic"));
        Assert.Contains(result.Diagnostics, found => found.Code == "few-sites-inform");
    }

    [Theory]
    [InlineData(null)]
    [InlineData(TruthTests.BySeverity)]
    public void Cox_ExternalControls_NamesTheCause(string? propensity) =>
        Assert.Contains(
            "no site has both groups",
            StudyEngine.Run(Population.Question("cox", TruthTests.Deaths, propensity), TruthTests.External.Draw(1)).Refusal,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("mayor", 4)]
    [InlineData("cook", 1)]
    public async Task Plan_ApprovedWithoutBeingTold_IsAskedAgainOnlyIfFewSitesInform(string rows, int informing)
    {
        var sites = new PlannedSites(Folder);
        OnlyFirstHas(sites.Hospitals, rows);
        sites.Decide(Plan);
        var told = sites.Request(Plan, 0);
        var approvals = sites.Hospitals.SourceOf(0).Approvals;
        Assert.Contains("cannot rule that out", told.Summary!.Worst.Text, StringComparison.Ordinal);
        approvals.RemoveAll();
        approvals.Submit(told with { Disclosures = [] });
        approvals.Decide(approvals.Find(told)!, RequestState.Approved);

        if (informing == 1)
        {
            Assert.Contains("no longer covers", await sites.RefusalAsync(Plan), StringComparison.Ordinal);
            sites.Decide(Plan);
        }

        Assert.Equal(informing, (long)(await sites.RunAsync(Plan)).Parts[0].Result.Details["informingSites"]!["job[T.cook]"]!);
    }

    [Fact]
    public async Task Plan_ExternalControls_TellsTheOwnerAndForeseesNoFailure()
    {
        const string Head = "sites: [north, east, south, west]\nquestions:\n  arms: ";
        const string External = Head + "{task: survival, formula: 'Surv(y, age > 40) ~ sex', propensity: sex ~ age, hazard-ratio: true}";
        var sites = new PlannedSites(Folder);
        OnlyFirstHas(sites.Hospitals, ",m,").Rows[0].RemoveAll(row => row.Contains(",f,", StringComparison.Ordinal));

        var pooled = sites.Request(Head + "{task: regression, formula: y ~ sex}", 0);
        sites.Decide(External);

        Assert.Contains("If only your site has a group", pooled.Summary!.Worst.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("fail", sites.Request(External, 0).Summary!.Also, StringComparison.Ordinal);
        Assert.Contains("Sites with rows: 3 for f, 1 for m", (await sites.RunAsync(External)).ToText(), StringComparison.Ordinal);
    }

    /// <summary>Level strict takes no condition as an event, so the schema declares the order of the sexes.</summary>
    private Hospitals WithMenAsEvents(Hospitals sites)
    {
        Folder.Write("schema.json", Hospitals.Schema.Replace("\"m\"]", "\"m\"], \"categoriesOrdered\": true", StringComparison.Ordinal));
        return sites;
    }

    private static Hospitals OnlyFirstHas(Hospitals sites, string cells)
    {
        sites.Rows[1..].ForEach(rows => rows.RemoveAll(row => row.Contains(cells, StringComparison.Ordinal)));
        return sites;
    }
}
