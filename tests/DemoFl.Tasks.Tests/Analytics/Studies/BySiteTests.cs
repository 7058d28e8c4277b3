using System.Globalization;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Figures of single sites. <c>scripts/differential by-site</c> compares more of them with R.</summary>
[Slow]
public sealed class BySiteTests : InMemoryFolderTests
{
    private const string Table = "table-one columns=age,job by-site=true";

    private Hospitals Sites => field ??= new(Folder) { Consents = [true, true, true] };

    [Theory]
    [InlineData("regression | formula=score ~ arm + age", "coefficients")]
    [InlineData("regression | formula=died ~ age + arm + strata(site) | robust=true", "coefficients")]
    [InlineData("cox | formula=Surv(time, died) ~ arm + age", "coefficients")]
    [InlineData("validate | score=age | score-type=points | outcome=Surv(time, died)", "measures")]
    public async Task Ask_WithConsent_GivesWhatASiteGetsAlone(string job, string table)
    {
        var sites = Trial.In(Folder);
        sites.Consents = [true, true, true];
        sites.KeepsBooks = false;

        var result = await sites.AskAsync($"{job} | level=audited | by-site=true");

        sites.Rows.RemoveRange(0, 2);
        var alone = await sites.AskAsync($"{job} | level=audited");
        int term = alone.Tables[0].Rows[0][0] is "Intercept" ? 1 : 0;
        object?[] own = RowsOf(result, "site-2")[1];
        Assert.Equal(alone.Column(table, "low")[term], (double)own[4]!, 1e-7);
        Assert.Equal(alone.Column(table, "high")[term], (double)own[5]!, 1e-7);
        Assert.Contains("site-2", RunResults.FilesOf("", result).Single(file => file.Name == "result-by-site-figure.svg").Content);
    }

    [Fact]
    public async Task Ask_ASiteWithoutTheReference_HasNoEstimate()
    {
        Sites.Rows[1].RemoveAll(line => line.Contains("clerk", StringComparison.Ordinal));

        var result = await Sites.AskAsync("regression formula=y~job level=audited by-site=true");

        Assert.Equal([100, double.NaN, double.NaN], RowsOf(result, "site-1").Select(row => (double)row[2]!));
        Assert.All(RowsOf(result, "site-0"), row => Assert.True(double.IsFinite((double)row[2]!)));
    }

    [Fact]
    public async Task Ask_ASmallCellAtOneSite_WithholdsThatVariableEverywhere()
    {
        int cooks = 0;
        Sites.Rows[1].RemoveAll(line => line.Contains("cook", StringComparison.Ordinal) && ++cooks > 9);

        var result = await Sites.AskAsync($"{Table} level=audited");

        var figures = RowsOf(result, "site-0").ToDictionary(row => (string)row[1]!, row => (double)row[2]!);
        Assert.Equal(MeanAgeAt(0), figures["age: mean"], 1e-10);
        Assert.Equal(double.NaN, figures["job = nurse"]);
        Assert.DoesNotContain(BitConverter.DoubleToInt64Bits(50), Sites.Seen[^1].Sum);
        Assert.DoesNotContain("site-1", Assert.Single(result.Diagnostics, found => found.Is(StudyCodes.SiteFiguresWithheld)).Text);
    }

    /// <summary>The pooled men less the first site would be the second site's one man.</summary>
    [Fact]
    public async Task Ask_AGroupThatIsNearlyOneSite_WithholdsAll()
    {
        Sites.Rows[0] = Sites.Rows[0].ConvertAll(line => line.Replace(",f,", ",m,", StringComparison.Ordinal));
        Sites.Rows[1] = [.. Sites.Rows[1].Where((_, row) => row == 1 || row % 2 == 0)];
        Sites.Rows[2] = [.. Sites.Rows[2].Where((_, row) => row % 2 == 0)];

        var result = await Sites.AskAsync($"{Table} by=sex level=audited");

        Assert.Empty(RowsOf(result, "site-0"));
        Assert.Contains(result.Diagnostics, found => found.Is(StudyCodes.SiteFiguresWithheld));
    }

    [Fact]
    public async Task Ask_OneOwnerUndecided_GivesThePooledResultAndAfterApprovalTheRest()
    {
        Sites.Consents = [true, null, true];

        var result = await Sites.AskAsync(Table);

        Assert.Empty(RowsOf(result, "site-0"));
        Assert.Contains("site-1 is pending", Assert.Single(result.Diagnostics, found => found.Is(StudyCodes.SiteFiguresMissing)).Text);
        var source = Sites.SourceOf(1);
        var own = Assert.Single(OwnValidation.Read(source.Book));
        Assert.Equal(MeanAgeAt(1), own.Figures[1].Own!.Value, 1e-10);
        Assert.Equal(result.Column("numbers", "mean")[0], own.Figures[1].Pooled!.Value, 1e-10);
        Assert.Null(own.Sent);

        source.Approvals.Decide(Assert.Single(source.Approvals.All), RequestState.Approved);
        Assert.NotEmpty(RowsOf(await Sites.AskAsync(Table), "site-0"));
        Assert.EndsWith("by-site true", Sites.QuestionsAt(1)[^1].Text, StringComparison.Ordinal);
        Assert.Equal(Sites.QuestionsAt(1)[0].Sites, Sites.QuestionsAt(1)[^1].Sites);
        Assert.Empty(RowsOf(await Sites.AskAsync("table-one columns=y by-site=true"), "site-0"));
    }

    [Fact]
    public async Task Ask_AServerThatForgesAConsent_ReceivesRandomWords()
    {
        await Sites.AskAsync(Table);
        long[] revealed = Sites.Seen[^1].Sum;
        var replies = StudyState.In(Sites.Seen[^1].State.Content).BySite!.Replies;
        Sites.Consents = [true, false, true];
        Sites.Tamper = sent =>
            StudyState.In(sent.Content) is var state ? (state with { BySite = state.BySite! with { Replies = replies } }).ToState() : sent;

        var result = await Sites.AskAsync(Table);

        Assert.Equal(revealed.Length, Sites.Seen[^1].Sum.Length);
        Assert.Empty(Sites.Seen[^1].Sum.Intersect(revealed));
        Assert.Empty(RowsOf(result, "site-0"));
    }

    [Theory]
    [InlineData(3, 0, true)]
    [InlineData(3, 1, false)]
    [InlineData(4, 0, false)]
    public void Answer_AfterPooledRounds_HasFiguresOnlyForTheSameFixedParties(int pooled, int dropouts, bool hasFigures)
    {
        SiteSheet[] sheets = [new("", 450, [])];
        var release = new SiteRelease([new("a", SiteConsent.Given)], []);
        var terms = new SubjectTerms("table-one-strict", default, release.NextLength(3, sheets));
        var party = new SiteReleaseParty();
        var order = Sites.OrderOf(terms);
        var offer = new SiteOffer(new("a") { Consents = true }, SiteOwner.RequestOf("", "", "", []), [new("", 150, [])], _ => null);
        party.NotePooled(new Hospitals(Folder, pooled).OrderOf(terms, dropouts));
        party.NotePooled(order);

        var answer = party.Answer(order, order.Participants[0], release, sheets, offer);

        Assert.Equal(hasFigures, answer.Exemption != LogExemption.NoData);
        Assert.Throws<NoAnswerException>(() => party.Answer(order with { KMin = 2 }, order.Participants[0], release, sheets, offer));
        var plain = order with { Layout = Layout.Plain };
        Assert.Throws<NoAnswerException>(() => party.Answer(plain, order.Participants[0], release, sheets, offer));
    }

    /// <summary>At the first site, a and b differ in one row. Elsewhere they differ in many, which hide it in pooled answers.</summary>
    [Fact]
    public async Task Ask_AtStrict_TestsASitesRowsAloneAndWithItsEarlierFigures()
    {
        const string Schema = """
            {"fields": [{"name": "a", "type": "boolean"}, {"name": "b", "type": "boolean"}, {"name": "y", "type": "number"}]}
            """;
        var sites = new Hospitals(Folder, Schema, [Lines(1), Lines(70), Lines(80)]) { Consents = [true, true, true] };

        Assert.Empty(RowsOf(await sites.AskAsync("regression formula=y~a+b by-site=true"), "site-0"));
        Assert.NotEmpty(RowsOf(await sites.AskAsync("regression formula=y~a by-site=true"), "site-0"));
        Assert.Empty(RowsOf(await sites.AskAsync("regression formula=y~b by-site=true"), "site-0"));

        static string[] Lines(int differing) =>
            ["a,b,y", .. Enumerable.Range(0, 150).Select(row => $"{row % 2},{(row + (row < differing ? 1 : 0)) % 2},{row * 37 % 101}")];
    }

    [Fact]
    public async Task Run_AnApprovedPlan_NeedsAConsentOfItsOwn()
    {
        const string Plan = """
            sites: [north, east, south, west]
            by-site: true
            questions:
              some: {task: table-one, columns: [job], sites: [north, east, south]}
              ages: {task: table-one, columns: [age]}
              model: {task: regression, formula: y ~ sex}
            """;
        var sites = new PlannedSites(Folder);
        sites.Hospitals.Rows[0].RemoveRange(0, 30);
        sites.Decide(Plan);
        var filedEarly = PlanSheets.RequestOf(sites.PlanOf(Plan), sites.Request(Plan, site: 0).Version, parties: "");
        new SiteOwner("north").Of(sites.Hospitals.SourceOf(0)).Decide(filedEarly);

        Assert.Single((await sites.RunAsync(Plan)).Diagnostics, found => found.Is(StudyCodes.SiteFiguresMissing));
        foreach (var approvals in Enumerable.Range(0, 4).Select(site => sites.Hospitals.SourceOf(site).Approvals))
        {
            approvals.Decide(Assert.Single(approvals.OfKind(AskKind.Figures)), RequestState.Approved);
        }

        var parts = (await sites.RunAsync(Plan)).Parts;
        Assert.Equal([0, 5, 2], parts.Select(part => RowsOf(part.Result, "north").Length));
        Assert.Equal(120.0, RowsOf(parts[2].Result, "north")[0][2]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_APlanWithoutDisclosureLogs_HasFiguresUnlessTheDataChanges(bool changes)
    {
        const string Plan = """
            sites: [north, east, south, west]
            by-site: true
            questions:
              ages: {task: table-one, columns: [age]}
              model: {task: regression, formula: y ~ sex}
            """;
        var sites = new PlannedSites(Folder) { Consents = true };
        sites.Hospitals.KeepsBooks = false;
        sites.Tamper = state =>
        {
            if (changes && state.Current is null)
            {
                sites.Hospitals.Rows[1].RemoveAt(0);
                sites.Hospitals.SourceOf(1);
            }

            return state;
        };

        var result = await sites.RunAsync(Plan);

        int[] expected = changes ? [0, 0] : [5, 2];
        Assert.Equal(expected, result.Parts.Select(part => RowsOf(part.Result, "north").Length));
        Assert.Equal(changes, result.Diagnostics.Any(found => found.Text.Contains("at east, the node", StringComparison.Ordinal)));
    }

    [Fact]
    public void Request_OfAPlanOfTwoSites_SaysThatTheOtherLearnsTheTotals()
    {
        const string Plan = "sites: [north, east]\ntwo-sites: true\nquestions: {ages: {task: table-one, columns: [age]}}";

        var summary = new PlannedSites(Folder).Request(Plan, site: 0).Summary!;

        Assert.Equal(Risk.Medium, summary.Worst.Risk);
        Assert.StartsWith("The other site learns your site's totals", summary.Answers, StringComparison.Ordinal);
    }

    private static object?[][] RowsOf(TaskResult result, string site) =>
        [.. result.Tables.Where(table => table.Name == "by-site").SelectMany(table => table.Rows).Where(row => Equals(row[0], site))];

    private double MeanAgeAt(int site) => Sites.Rows[site].Average(line => double.Parse(line.Split(',')[0], CultureInfo.InvariantCulture));
}
