using System.Text;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Study plans: their keys, the owner's request, and what sites answer.</summary>
[Slow]
public sealed class PlanTests : InMemoryFolderTests
{
    private const string Plan = """
        purpose: Jobs and age
        sites: [north, east, south]
        where: age >= 25
        questions:
          jobs: {task: table-one, by: sex, columns: [job]}
          model: {task: regression, formula: y ~ age}
          all: {task: regression, formula: y ~ age, where: none, sites: [north, east, south, west]}
        """;

    private const string Other = "the round does not belong to the plan that the job announced";

    private PlannedSites Sites => field ??= new(Folder);

    /// <summary>Outside a plan, level strict refuses knots and propensity weights, and every level refuses (1 | site).</summary>
    [Fact]
    public async Task Run_Approved_AnswersQuestionsWithSiteEffects()
    {
        const string SiteEffects = """
            sites: [north, east, south, west]
            questions:
              within: {task: regression, formula: y ~ age + strata(site)}
              random: {task: regression, formula: "y ~ age + (1 | site)"}
              clustered: {task: regression, formula: y ~ sex + cluster(age)}
              journal: {task: cox, formula: "Surv(y / 2, y, sex == 'f') ~ ns(age, [30, 50, 70]) + strata(job)", ph-test: log}
              weighted: {task: table-one, by: sex, columns: [age], propensity: sex ~ age}
            """;
        Sites.Decide(SiteEffects);

        var report = await Sites.RunAsync(SiteEffects);

        Assert.EndsWith("5 of 5 questions answered.", report.ToText().TrimEnd(), StringComparison.Ordinal);
        string[] tables = ["within-heterogeneity", "random-coefficients", "journal-proportional-hazards", "weighted-balance"];
        Assert.Empty(tables.Except(report.Tables.Select(table => table.Name)));
    }

    [Fact]
    public async Task Run_Approved_AnswersEachQuestionAsItsOwnSitesDoAlone()
    {
        Sites.Decide(Plan);
        var report = await Sites.RunAsync(Plan);

        using var folder = new TemporaryFolder();
        double[] three = await AloneAsync(new Hospitals(folder, 3), "age >= 25");
        double[] four = await AloneAsync(new Hospitals(folder, 4), "none");
        Assert.Equal(three, report.Column("model-coefficients", "coefficient"));
        Assert.Equal(four, report.Column("all-coefficients", "coefficient"));
        Assert.NotEqual(three, four);
        Assert.Equal([3, 1], ((int[])[0, 3]).Select(site => Sites.Hospitals.QuestionsAt(site).Length));
        Assert.Matches("(?s)Jobs and age.*Jobs: Table 1.*Model: .*<svg.*All: ", report.ToPage());
        Assert.EndsWith("3 of 3 questions answered.", report.ToText().TrimEnd(), StringComparison.Ordinal);

        string[] files = ["result-model-coefficients.csv", "result-model-coefficients.tex", "result-all-figure.svg"];
        Assert.Empty(files.Except(RunResults.FilesOf("study", report).Select(file => file.Name)));

        // No new approval is needed.
        Assert.Equal(report.ToText(), (await Sites.RunAsync(Plan)).ToText());

        static async Task<double[]> AloneAsync(Hospitals sites, string where)
        {
            sites.KeepsBooks = false;
            var result = await sites.AskAsync($"regression | level=audited | formula=y ~ age | where={where}");
            return result.Column("coefficients", "coefficient");
        }
    }

    [Theory]
    [InlineData("y ~ age}", "y ~ age, weights: age}")]
    [InlineData("age >= 25", "age >= 26")]
    [InlineData("[north, east, south]", "[north, east, west]")]
    [InlineData("Jobs and age", "Marketing")]
    [InlineData("questions:", "min-rows: 11\nquestions:")]
    public async Task Run_ChangedAfterApproval_IsRefusedWhicheverPlanIsAnnounced(string approved, string changed)
    {
        Sites.Decide(Plan);
        string other = Plan.Replace(approved, changed, StringComparison.Ordinal);

        Assert.Equal(Other, await Sites.RefusalAsync(other, announced: Plan));
        Assert.Equal("its owner has not approved the plan", await Sites.RefusalAsync(other));
        Assert.Empty(Sites.Sums);
    }

    [Fact]
    public async Task Deny_AfterARun_WithdrawsThePlansReadings()
    {
        Sites.Decide(Plan);
        await Sites.RunAsync(Plan);
        var changed = Tables.TableSchema.Parse(Encoding.UTF8.GetBytes(Hospitals.Schema.Replace("120", "130", StringComparison.Ordinal)));
        string Line() => ColumnReadings.Describe(Sites.Hospitals.SourceOf(0), changed, [0]).Lines[0];

        Assert.Contains("is read differently", Line(), StringComparison.Ordinal);
        Sites.Decide(Plan, RequestState.Denied);
        Assert.DoesNotContain("is read differently", Line(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_SchemaChangedAfterTheRollCall_IsRefused()
    {
        Sites.Decide(Plan);
        Sites.Tamper = state =>
            state with
            {
                Plan = state.Plan with { Schema = state.Plan.Schema.Replace("120", "60", StringComparison.Ordinal) },
            };

        Assert.Equal(Other, await Sites.RefusalAsync(Plan));
    }

    [Fact]
    public async Task Run_ServerSwapsTwoSitesOrTheRosterDisagrees_IsRefused()
    {
        const string Refusal = "the round's parties are not the plan's sites, east, north, south, west";
        Sites.Decide(Plan);
        Sites.Tamper = state => state with { Parties = [.. state.Parties[..2], state.Parties[3], state.Parties[2]] };
        Assert.Equal(Refusal, await Sites.RefusalAsync(Plan));

        Sites.Tamper = state => state;
        Sites.IsListed = (name, _) => name != "west";
        Assert.Equal(Refusal, await Sites.RefusalAsync(Plan));
        Assert.Empty(Sites.Hospitals.QuestionsAt(0));
    }

    [Fact]
    public async Task Run_DeniedByOneOwner_AnswersNothing()
    {
        Sites.Decide(Plan);
        Sites.Decide(Plan, RequestState.Denied, only: 3);

        Assert.Equal("its owner has not approved the plan", await Sites.RefusalAsync(Plan));
        Assert.Equal(RequestState.Denied, Sites.StateOf(Plan, 3));
    }

    [Fact]
    public async Task Run_RevokedAfterTheFirstQuestion_AnswersNoFurtherOne()
    {
        Sites.Decide(Plan);
        Sites.Tamper = state =>
        {
            if (state is { Finished: [_], Sums: [] })
            {
                Sites.Decide(Plan, RequestState.Denied, only: 1);
            }

            return state;
        };

        Assert.Equal([null, "at east", "at east"], FailuresIn(await Sites.RunAsync(Plan)).Select(failure => failure?.Split(',')[0]));
    }

    [Fact]
    public async Task Run_TableChanged_NeedsAnApprovalThatCountsTheRows()
    {
        Sites.Decide(Plan);
        var rows = Sites.Hospitals.Rows[0];
        rows.Reverse();
        Assert.Equal(RequestState.Approved, Sites.StateOf(Plan, 0));

        rows[0] = "33,,cook,f,7";
        Assert.Contains("at north, the table has changed", await Sites.RefusalAsync(Plan), StringComparison.Ordinal);
        Assert.Contains("Your table differs from the approved version in at least 1 row.", Sites.Request(Plan, 0).Details);

        // The count stays that from the approved version, and not from the pending one.
        rows.AddRange(["34,,cook,f,8", "35,,cook,m,9"]);
        var request = Sites.Request(Plan, 0);
        Assert.Equal(RequestState.Pending, Sites.Hospitals.SourceOf(0).Approvals.StateOf(request.Id));
        Assert.Contains("Your table differs from the approved version in at least 3 rows.", request.Details);

        Sites.Decide(Plan, only: 0);
        Assert.All(FailuresIn(await Sites.RunAsync(Plan)), Assert.Null);
    }

    [Fact]
    public async Task Run_InvalidValueAndTooFewRows_KeepsTheOtherAnswers()
    {
        string plan = $"{Plan}\n  oldest: {{task: regression, formula: y ~ age, where: age > 79.8}}";
        Sites.Hospitals.Rows[1][0] = "33,,spy,f,7";
        Assert.Contains(Sites.Request(plan, 1).Details, line => line.StartsWith("Your table does not fit", StringComparison.Ordinal));
        Sites.Decide(plan);

        var report = await Sites.RunAsync(plan);

        Assert.Collection(
            FailuresIn(report),
            jobs => Assert.StartsWith("at east, the table cannot be read or does not fit", jobs, StringComparison.Ordinal),
            Assert.Null,
            Assert.Null,
            oldest => Assert.StartsWith("too few rows", oldest, StringComparison.Ordinal)
        );
        Assert.NotEqual(0, Sites.Sums[1][^1]);
        Assert.Contains("spy", Assert.Single(Sites.Told), StringComparison.Ordinal);
        Assert.DoesNotContain("spy", report.ToJson("study").ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Request_NewPlan_ShowsQuestionsReadingsAndTheSiteThatStandsOut()
    {
        var north = Sites.Request(Plan, 0);
        var west = Sites.Request(Plan, 3);

        Assert.Equal((north.Id, "A study plan with 3 questions: Jobs and age"), (west.Id, west.Title));
        Assert.Contains("  'model': Regression by formula of y ~ age; only rows where age >= 25; at east, north, south.", north.Details);
        Assert.Contains(north.Details, line => line.Contains("mayor", StringComparison.Ordinal));
        Assert.Contains(
            "'all' differs from 'jobs', 'model' by your site alone; together they can reveal your site's own figures.",
            west.Disclosures!
        );
        Assert.Contains(west.Details, line => line.Contains("your site alone", StringComparison.Ordinal));
        Assert.DoesNotContain(north.Details, line => line.Contains("your site alone", StringComparison.Ordinal));
    }

    [Fact]
    public void Request_Amendment_ShowsOnlyWhatChanged()
    {
        Sites.Decide(Plan);
        string approved = Sites.Request(Plan, 0).Id;

        var request = Sites.Request(Plan.Replace("y ~ age}", "y ~ age, robust: true}", StringComparison.Ordinal), 0);

        Assert.Equal(RequestState.Pending, Sites.Hospitals.SourceOf(0).Approvals.StateOf(request.Id));
        Assert.Equal(
            [
                $"This amends the plan {approved}, which you have approved. Unchanged: 2 questions.",
                "Questions that are new or changed:",
                "  'model': Regression by formula of y ~ age; only rows where age >= 25; robust true; at east, north, south.",
                "Questions that these replace, or that are dropped:",
                "  'model': Regression by formula of y ~ age; only rows where age >= 25; at east, north, south.",
            ],
            request.Details
        );
    }

    [Fact]
    public void Offer_PlanBelowTheOwnersFloorsOrOfALaterRelease_IsRefused()
    {
        var offer = new PlanOffer(Sites.PlanOf(Plan), "north");

        Assert.NotNull(StudyPlan.Find(offer.Plan.Text));
        Assert.Null(offer.Objection(fewestSites: 3, minRows: 10));
        Assert.Contains("'jobs' has fewer sites", offer.Objection(fewestSites: 4, minRows: 10), StringComparison.Ordinal);
        Assert.Contains("min-rows: 11", offer.Objection(fewestSites: 3, minRows: 11), StringComparison.Ordinal);
        Assert.Contains("k-min", (offer with { Plan = offer.Plan with { MinSites = 1 } }).Objection(3, 10), StringComparison.Ordinal);
        Assert.Equal("it is not among the plan's sites", (offer with { Site = "other" }).Objection(3, 10));
        Assert.Null(StudyPlan.Find(offer.Plan.Text.Replace("\"by\":", "\"later\":1,\"by\":", StringComparison.Ordinal)));
        Assert.Null(StudyPlan.Find(offer.Plan.Text.Replace("\"model\"", "\"jobs\"", StringComparison.Ordinal)));
    }

    [Fact]
    public void Parse_Plan_GathersEverySiteAndPassesKeysToItsQuestions()
    {
        string plan = $"derive: d = age / 10\n{Plan}\n  own: {{task: table-one, columns: [d, e], derive: [e = d + 1]}}";
        var values = Sites.ValuesOf(plan);

        Assert.Equal((4, 3), (values.Parties, values.KMin));
        Assert.Equal(PlannedSites.Names, values.Task.SitesOf(values));
        Assert.Equal(values.Texts, JobFile.Read(null, [.. values.Texts.Select(text => $"{text.Key}={text.Value}")]).Texts);
        Assert.Equal(
            new StudyQuestion("table-one", "", false, 0)
            {
                Where = "age >= 25",
                Derive = "d = age / 10;e = d + 1",
                Columns = "d,e",
                Family = "auto",
            },
            Sites.PlanOf(plan).Questions[^1].Keys
        );
    }

    [Theory]
    [InlineData("questions: {a: {task: statistics}}", "question 'a': set task to one of regression, table-one, survival, cox")]
    [InlineData("questions: {a: {task: cox}}", "question 'a': task is cox, and formula is not set.")]
    [InlineData("questions: {a: {task: cox, formla: y}}", "question 'a': unknown key 'formla'; did you mean 'formula'?")]
    [InlineData("questions: {a: {task: table-one, schema: x}}", "question 'a': unknown key 'schema'")]
    [InlineData("questions: {a: {task: table-one, by: weight}}", "question 'a': In 'weight'")]
    [InlineData("questions: {a: {task: table-one, sites: [x, y, z]}}", "question 'a' sets sites, and the plan does not.")]
    [InlineData(
        "questions: {a: {task: table-one}, b: {task: table-one, sites: [x, y]}}\nsites: x,y,z\nk-min: 3",
        "question 'b' has 2 sites"
    )]
    [InlineData("questions: {a: {task: table-one}}\nsites: w,x,y,z\nparties: 3", "parties is 3, and the plan has 4 sites.")]
    [InlineData("questions: {../a: {task: table-one}}", "job:2: questions is 'a map with ../a'; allowed:")]
    [InlineData("questions: {a: {task: table-one}}\nlevel: audited", "task study takes no level")]
    [InlineData("questions: {a: {task: table-one}}\nby: sex", "by is set, but does not apply to task study.")]
    public void Parse_WrongPlan_NamesTheQuestionAndTheCause(string plan, string message) =>
        Assert.StartsWith(message, Assert.Throws<SettingsException>(() => Sites.PlanOf(plan)).Message, StringComparison.Ordinal);

    private static IEnumerable<string?> FailuresIn(TaskResult report) =>
        report.Details["questions"]!.AsObject().Select(question => (string?)question.Value!["failure"]);
}
