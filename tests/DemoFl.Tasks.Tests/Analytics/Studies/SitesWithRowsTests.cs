using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Coordinator.Reports;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Analytics.Tests.Studies;

[Slow]
public sealed class SitesWithRowsTests : InMemoryFolderTests
{
    [Theory]
    [InlineData(3, "regression formula=y~age level=audited")]
    [InlineData(3, "regression columns=age level=audited")]
    [InlineData(3, "regression formula=y~age k-min=2")]
    [InlineData(4, "regression columns=age")]
    [InlineData(4, "table-one columns=age")]
    public async Task Ask_OneSiteLacksAColumn_CountsTheOthersAndWarns(int sites, string job)
    {
        // Such owners are not asked whether their site may be absent.
        var hospitals = WithoutAgesAtOne(sites);
        hospitals.IsAudited = true;

        var result = await hospitals.AskAsync(job);

        Assert.Equal(sites, (int)result.Details["sites"]!);
        Assert.Equal(sites - 1, (long)result.Details["sitesWithRows"]!);
        Assert.Contains($"Warning: Only {sites - 1} of the {sites} sites have usable rows", result.ToText(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "regression formula=y~age")]
    [InlineData(3, "regression columns=age")]
    [InlineData(4, "regression formula=y~age parties=4 k-min=4")]
    [InlineData(4, "regression columns=age parties=4 k-min=4")]
    public async Task Ask_TooFewSitesWithRowsAtStrict_IsRefused(int sites, string job) =>
        Assert.Contains($"level strict needs {sites}", await WithoutAgesAtOne(sites).RefusalAsync(job), StringComparison.Ordinal);

    [Theory]
    [InlineData("table-one columns=age,sex level=audited")]
    [InlineData("histogram column=age level=audited")]
    [InlineData("histogram column=age range=0,120 level=audited")]
    public async Task Describe_OneSiteLacksAColumn_Warns(string job)
    {
        var result = await WithoutAgesAtOne(3).AskAsync(job);

        Assert.StartsWith(
            "'age' has no values at 1 of the 3 sites",
            Assert.Single(result.Diagnostics.WarningTexts()),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Regression_IsRefusedForItsSites_StoresNoMoments()
    {
        var sites = WithoutAgesAtOne(3);

        await sites.RefusalAsync("regression columns=age");

        Assert.All(StudyState.In(sites.Seen[^1].State.Content).Sums[^1][2..], moment => Assert.Equal(0, moment));
    }

    [Theory]
    [InlineData(3, "statistics", false)]
    [InlineData(3, "statistics level=audited", true)]
    [InlineData(4, "statistics", true)]
    [InlineData(4, "statistics parties=4 k-min=4", false)]
    public async Task Statistics_OneSiteLacksAColumn_WarnsAndGivesItsMeanOnlyWithEnoughSites(int sites, string job, bool hasMean)
    {
        var result = await WithoutAgesAtOne(sites).AskAsync(job);

        string warning = Assert.Single(result.Diagnostics.WarningTexts());
        Assert.StartsWith($"Only {sites - 1} of the {sites} sites have values of 'age'.", warning, StringComparison.Ordinal);
        Assert.Equal(hasMean, result.Details["columns"]![0]!["mean"] is not null);
        Assert.NotNull(result.Details["columns"]![4]!["mean"]);
    }

    [Theory]
    [InlineData("k-min", 4)]
    [InlineData("parties", null)]
    public void StoredSettings_HaveKMin_ItCountsOnlyIfTheAuthorGaveIt(string given, int? expected)
    {
        var sites = new Hospitals(Folder, 4);
        var job = JobFactory.Make(sites.ValuesOf("table-one parties=4 k-min=4")) with { Submission = new() { GivenKeys = [given] } };
        var order = sites.OrderOf(((SubjectQuestion)((NextStep.Ask)job.About.Next(job.Begin!)).Question).Terms);

        var step = job.About.Take(job.Begin!, order, new RoundSum(4, new RingVector(RingWidth.Bits64, order.Length), null, []));

        Assert.Equal(expected, StudyState.In(step.State.Content).MinSites);
    }

    [Fact]
    public async Task Strata_OutcomeIsConstantAtOneSite_TellsOnlyItsOwner()
    {
        var sites = new Hospitals(Folder, 4);
        sites.Rows[2].RemoveAll(row => row.Contains(",f,", StringComparison.Ordinal));
        var sink = new DiagnosticSink(_ => { });
        DiagnosticSink.Current = sink;

        var result = await sites.AskAsync("regression formula=sex=='m'~age+strata(site) level=audited");

        var finding = Assert.Single(sink.All, diagnostic => diagnostic.Is(StudyCodes.SiteAddsNothing));
        Assert.Equal(DiagnosticAudience.Owner, finding.Audience);
        Assert.Contains("2.csv: ", finding.Subject, StringComparison.Ordinal);
        Assert.DoesNotContain(finding.Code, result.ToJson("regression").ToJsonString(), StringComparison.Ordinal);
        Assert.DoesNotContain("does not vary", result.ToText(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("statistics", false)]
    [InlineData("table-one columns=age", false)]
    [InlineData("table-one columns=age", true)]
    public async Task Result_AMemberWasNotAsked_NamesItAndWarnsUnlessThatWasMeant(string job, bool isIntended)
    {
        var sites = new Participation(["east", "north", "south"], [new AbsentMember("harbour", "offline", isIntended)]);

        var result = sites.AddTo(await new Hospitals(Folder).AskAsync(job));

        foreach (string format in new[] { result.ToText(), result.ToPage(), result.ToJson("query").ToJsonString() })
        {
            Assert.Contains("Sites asked: east, north, south. Not asked: harbour (offline).", format, StringComparison.Ordinal);
            Assert.Equal(!isIntended, format.Contains("The result lacks harbour (offline)", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void SitesKey_All_NamesNoSiteAndNeedsEveryMember()
    {
        var job = JobFactory.Make(new Hospitals(Folder).ValuesOf("table-one sites=all"));

        Assert.True(job.Description is { Demand: Coordinator.Definitions.SiteDemand.All, Sites: [] });
    }

    private Hospitals WithoutAgesAtOne(int count)
    {
        var sites = new Hospitals(Folder, count);
        sites.Rows[1] = sites.Rows[1].ConvertAll(row => row[row.IndexOf(',', StringComparison.Ordinal)..]);
        return sites;
    }
}
