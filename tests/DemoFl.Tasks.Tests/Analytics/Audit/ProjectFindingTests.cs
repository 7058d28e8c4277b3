using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>A project's owners are asked about the findings that hold for the total, and once about the same persons and columns.</summary>
[Slow]
public sealed class ProjectFindingTests : InMemoryFolderTests
{
    private const string Overall = "table-one | columns=load";
    private const string ByA = "table-one | columns=load | by=a";

    private Hospitals _sites = null!;

    [Theory]
    [InlineData(new[] { 2, 4, 4 }, new int[0])]
    [InlineData(new[] { 2, 0, 40 }, new int[0])]
    [InlineData(new[] { 2, 4, 3 }, new[] { 0, 1, 2 })]
    [InlineData(new[] { 0, 9, 0 }, new[] { 1 })]
    [InlineData(new[] { 1, 20, 20 }, new[] { 0 })]
    public async Task Ask_AFewPersonsLackAValue_AsksOnlyIfTheTotalIsSmallOrOneIsAlone(int[] lacking, int[] asked)
    {
        var project = ProjectWith((site, row) => row < lacking[site] ? "a" : "");

        await project.AskAsync(Overall);
        await project.AskAsync(ByA);

        Assert.Equal(asked, project.Approved.Select(approved => approved.Site).Order());
    }

    [Fact]
    public async Task Ask_TheTotalIsLargeAndOneGroupsIsSmall_Asks()
    {
        // Of each site's six, only the rows 0 and 1 are men.
        var project = ProjectWith((_, row) => row is 0 or 1 or (>= 60 and < 64) ? "a" : "");

        await project.AskAsync("table-one | columns=load | by=male");
        await project.AskAsync("table-one | columns=load | by=male | complete=a");

        Assert.Equal(3, project.Approved.Count);
        Assert.Contains("All sites together have fewer than 10", project.Approved[0].Request.Summary!.Also, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_OnlyTheOtherSitesPersonsAreLeftOutAgain_AsksAboutTheOwn()
    {
        var project = ProjectWith(
            (site, row) =>
                (site, row) switch
                {
                    (0, < 2) => "a",
                    (1, < 20) => "ab",
                    _ => "",
                }
        );
        await project.AskAsync(Overall);
        await project.AskAsync(ByA);
        Assert.Empty(project.Approved);

        await project.AskAsync("table-one | columns=load | by=b");

        Assert.Equal(0, Assert.Single(project.Approved).Site);
    }

    [Fact]
    public async Task Ask_TheServerSkipsTheCount_Asks()
    {
        var project = ProjectWith((_, row) => row < 5 ? "a" : "");
        await project.AskAsync(Overall);
        project.Tamper = state => (PlanState.In(state.Content) with { Differences = null }).ToState();

        await project.AskAsync(ByA);

        Assert.Equal(3, project.Approved.Count);
    }

    [Fact]
    public async Task Ask_TheSamePersonsAgain_AsksOnlyAboutAnotherColumn()
    {
        var project = ProjectWith((site, row) => (site, row) is (0, < 3) ? "ab" : "");
        await project.AskAsync("table-one | columns=load,age");
        await project.AskAsync(ByA);
        Assert.Contains(ProjectFindings.Reach, Assert.Single(project.Approved).Request.Summary!.Also, StringComparison.Ordinal);

        await project.AskAsync("table-one | columns=load | by=b");
        Assert.Single(project.Approved);
        await project.AskAsync("table-one | columns=age | by=b");
        Assert.Equal(2, project.Approved.Count);
    }

    [Fact]
    public async Task Ask_OnlySomeOfTheApprovedPersons_AsksAgain()
    {
        var project = ProjectWith(
            (site, row) =>
                (site, row) switch
                {
                    (0, < 2) => "ab",
                    (0, < 9) => "a",
                    _ => "",
                }
        );
        await project.AskAsync(Overall);
        await project.AskAsync(ByA);

        await project.AskAsync("table-one | columns=load | by=b");

        Assert.Equal(2, project.Approved.Count);
    }

    [Fact]
    public async Task Ask_TheApprovalOfTheSamePersonsBecomesADenial_AsksAgain()
    {
        var project = ProjectWith((site, row) => (site, row) is (0, < 3) ? "ab" : "");
        await project.AskAsync(Overall);
        await project.AskAsync(ByA);
        _sites.SourceOf(0).Approvals.Decide(project.Approved[0].Request, RequestState.Denied);

        await project.AskAsync("table-one | columns=load | by=b");

        Assert.Contains(project.Approved.Skip(1), again => again.Request.Summary!.Worst.Risk == Risk.Medium);
    }

    [Fact]
    public async Task Ask_TheSameFormulaInAnotherQuestion_AsksOnce()
    {
        var project = ProjectWith((_, _) => "");

        await project.AskAsync("regression | formula=a ~ I(load / age)");
        await project.AskAsync("regression | formula=b ~ I(load / age)");
        Assert.Equal(3, project.Approved.Count);
        await project.AskAsync("regression | formula=b ~ I(load * age)");
        Assert.Equal(6, project.Approved.Count);
    }

    [Fact]
    public async Task Ask_FiltersWhoseCountsSetTheSameFewApart_AsksOnce()
    {
        var project = ProjectWith((_, _) => "");
        await project.AskAsync("table-one | columns=a | where=age >= 60");
        await project.AskAsync("table-one | columns=b | where=age >= 62");
        int asked = project.Approved.Count;

        await project.AskAsync("table-one | columns=load | where=age >= 62");

        Assert.InRange(asked, 1, 3);
        Assert.Equal(asked, project.Approved.Count);
    }

    [Fact]
    public async Task Ask_ACoxModelThatAllSitesInform_AsksNobody()
    {
        var project = ProjectWith((_, _) => "");

        await project.AskAsync("cox | formula=Surv(load, a) ~ b + age");

        Assert.Empty(project.Approved);
    }

    [Fact]
    public void Scope_AMediumRiskOfWhichNoRequestHasWarned_HoldsOnlyOnceTheOwnerSetsIt()
    {
        var place = new Hospitals(Folder).SourceOf(0).Place;
        var terms = ProjectSites.TermsOf(Folder, Risk.Medium);
        place.Approvals.Submit(terms.Request with { Disclosures = null });
        place.Approvals.Decide(place.Approvals.Find(terms.Request)!, RequestState.Approved);
        var grant = new ProjectGrant(terms, () => place, new("", "", "", ""), TimeProvider.System);
        Assert.False(grant.Accepts(Risk.Medium));

        var owned = OwnedProject.Find(place, grant.Id)!;
        owned.Narrow(ProjectFile.Narrow(terms, owned.Scope, ["max-questions=5"]));
        Assert.False(grant.Accepts(Risk.Medium));
        Assert.Equal(Risk.Medium, OwnedProject.RecordOf(place, terms.Name).Narrowing.AppliedTo(terms.Scope).Risk);
        owned.Narrow(ProjectFile.Narrow(terms, owned.Scope, ["risk=medium"]));
        Assert.True(grant.Accepts(Risk.Medium));
    }

    [Fact]
    public void NamedIn_TheSumOfOverlappingLists_HasTheirUnion()
    {
        ulong[] keys = [.. Enumerable.Range(0, 900).Select(i => Mixing.Of((ulong)i) >> 16)];
        long[][] sites = [PooledDifferences.Name(keys[..500]), PooledDifferences.Name(keys[300..]), PooledDifferences.Name(keys[..400])];

        var named = PooledDifferences.NamedIn([.. sites[0].Select((word, i) => unchecked(word + sites[1][i] + sites[2][i]))]);

        Assert.Equal(keys.Order(), named!.Open);
    }

    /// <summary>A project whose owners approve every request.</summary>
    /// <param name="lacks">The letters of the flags that a site's row lacks.</param>
    private ProjectSites ProjectWith(Func<int, int, string> lacks)
    {
        const string Schema = """
            {"fields": [{"name": "load", "type": "number"}, {"name": "age", "type": "number"},
              {"name": "male", "type": "boolean"}, {"name": "a", "type": "boolean"}, {"name": "b", "type": "boolean"}]}
            """;
        var random = new Random(3);
        _sites = new Hospitals(Folder, Schema, [.. Enumerable.Range(0, 3).Select(TableOf)]);
        return new ProjectSites(Folder, _sites, Risk.Low, $"schema={Folder["schema.json"]}") { Approves = _ => true };

        string[] TableOf(int site) => ["load,age,male,a,b", .. Enumerable.Range(0, 120).Select(row => LineOf(lacks(site, row), row))];

        string LineOf(string lacked, int row) =>
            $"{random.Next(100, 900)},{random.Next(30, 90)},{row < 60},{Flag(lacked, 'a')},{Flag(lacked, 'b')}";

        string Flag(string lacked, char name) => lacked.Contains(name, StringComparison.Ordinal) ? "" : $"{random.Next(2) == 0}";
    }
}
