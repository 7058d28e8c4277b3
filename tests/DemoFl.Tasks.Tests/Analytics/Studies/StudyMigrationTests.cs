using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A stored question continues with today's rounds, or is refused. No state makes a party answer other rounds.</summary>
public sealed class StudyMigrationTests : InMemoryFolderTests
{
    private const string Formula = "regression | level=audited | formula=";
    private const string Weighted = $"{Formula}y ~ t | derive=t = sex == 'm' | propensity=t ~ age | estimand=att";

    private const string Plan = """
        sites: [north, east, south, west]
        questions:
          first: {task: regression, formula: y ~ age}
          second: {task: regression, formula: y ~ sex}
        """;

    private Hospitals Sites => field ??= new Hospitals(Folder);

    [Theory]
    [InlineData($"{Formula}y ~ age + relevel(job, ref = 'cook')")]
    [InlineData("table-one | columns=age,job")]
    [InlineData(Weighted)]
    public async Task Resume_AnyStateOfRelease8_EndsWithTheSameResult(string job)
    {
        string expected = (await Sites.AskAsync(job)).ToText();
        var states = Sites.Seen.ConvertAll(round => AsRelease8(StudyState.In(round.State.Content)));
        Sites.KeepsBooks = job.StartsWith("table-one", StringComparison.Ordinal);

        foreach (var stored in states)
        {
            Assert.Equal(expected, (await Sites.AskAsync(job, stored: stored.ToState())).ToText());
        }
    }

    [Fact]
    public async Task Resume_ARegressionOfRelease8WithIncompleteRows_NeedsTheMarkOfEveryNode()
    {
        const string Job = "regression level=audited columns=age";
        Sites.Rows[0].AddRange(Enumerable.Repeat(",,cook,f,50", 30));
        string expected = (await Sites.AskAsync(Job)).ToText();
        var stored = StudyState.In(Sites.Seen[^2].State.Content) with { Revision = 4 };

        await AssertRefusedAsync(Job, stored.ToState());
        stored.Sums[2][0] *= -1;

        Assert.Equal(expected, (await Sites.AskAsync(Job, stored: stored.ToState())).ToText());
    }

    [Fact]
    public async Task Resume_AFitOfRelease8_DoesNotContradictItsLoggedSteps()
    {
        const string Job = "regression level=strict formula=y~age";
        await Sites.AskAsync(Job);
        var stored = AsRelease8(StudyState.In(Sites.Seen[^2].State.Content));
        for (int site = 0; site < Sites.Rows.Count; site++)
        {
            // The next job has the run id 2. Release 8 hashed other states, and logged no revision.
            string path = StepLog.PathOf(Sites.SourceOf(site).Book);
            string steps = File.ReadAllText(path).Replace($"{new RunId(1)}", $"{new RunId(2)}", StringComparison.Ordinal);
            File.WriteAllText(path, Regex.Replace(steps, @""",""revision"":\d+", "8\""));
        }

        Assert.NotEmpty((await Sites.AskAsync(Job, stored: stored.ToState())).Tables);
    }

    [Theory]
    [InlineData("an earlier revision")]
    [InlineData("no linear test")]
    [InlineData("a node without marks")]
    [InlineData("a node that counts no persons")]
    public async Task Answer_AStateOfWeakerRounds_IsRefusedByServerAndParty(string kind)
    {
        const string Job = "regression level=strict formula=y~age";
        await Sites.AskAsync(Job);
        var today = StudyState.In(Sites.Seen[^2].State.Content);
        var marked = AsRelease8(today);
        var weaker = kind switch
        {
            "an earlier revision" => marked with { Revision = 3 },
            "no linear test" => today with { Format = 1 },
            "a node without marks" => today with { Revision = 4 },
            _ => marked with
            {
                Sums =
                [
                    [2],
                    .. marked.Sums[1..],
                ],
            },
        };
        var order = Sites.OrderOf(new(today.Question.Subject, weaker.ToState().Hash, StudyReplay.Run(today).Next!.Words));
        var party = new StudyParty(() => Sites.SourceOf(0), 10);

        await AssertRefusedAsync(Job, weaker.ToState());
        await Assert.ThrowsAsync<InvalidDataException>(() => Sites.SumAsync([party], order, weaker.ToState()));
    }

    /// <summary>Release 8 coded the first otherwise, and took another reference in the second.</summary>
    [Theory]
    [InlineData("y ~ age:log(age) + age:sex")]
    [InlineData("y ~ relevel(job, ref = 'mayor')")]
    public async Task Resume_AModelOfRelease8ThatHasBeenCorrected_IsRefused(string formula)
    {
        Sites.Rows[0].Add("50,,mayor,f,50");
        await Sites.AskAsync($"{Formula}{formula}");

        await AssertRefusedAsync($"{Formula}{formula}", AsRelease8(StudyState.In(Sites.Seen[^2].State.Content)).ToState());
    }

    [Theory]
    [InlineData("minSites", null)]
    [InlineData("persons", "EarlierNode")]
    public async Task Resume_StatisticsWithEarlierRounds_IsRefused(string member, string? value)
    {
        await Sites.AskAsync("statistics");
        var stored = JsonNode.Parse(Sites.Seen[1].State.Content.Span)!.AsObject();
        stored.Remove(member);
        if (value is not null)
        {
            stored[member] = value;
        }

        await AssertRefusedAsync("statistics", new(Encoding.UTF8.GetBytes(stored.ToJsonString())));
    }

    [Fact]
    public async Task Resume_AFinishedQuestionOfRelease3_IsRefused()
    {
        string[] stored = File.ReadAllLines(Trial.PathOf("../Release3/studies.txt"));

        await AssertRefusedAsync($"{Formula}y ~ age", new(Encoding.UTF8.GetBytes(stored[1])));
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(3, true)]
    public async Task Resume_APlanInItsSecondQuestion_ContinuesOrBeginsAgain(int revision, bool beginsAgain)
    {
        var planned = new PlannedSites(Folder);
        List<PlanState> states = [];
        planned.Decide(Plan);
        planned.Tamper = state =>
        {
            states.Add(state);
            return state;
        };
        string expected = (await planned.RunAsync(Plan)).ToText();
        int rounds = planned.Sums.Count;
        var open = states[^2];
        var stored = open with { Revision = revision, Finished = [new(Marked(open.Finished[0].Sums))], Sums = Marked(open.Sums) };

        Assert.Equal(expected, (await planned.RunAsync(Plan, stored: stored)).ToText());
        Assert.Equal(beginsAgain ? rounds : 1, planned.Sums.Count);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Open_APlanOfRelease9_BeginsAgainOnlyIfItHasImputed(int imputing, bool beginsAgain)
    {
        var plain = new StudyQuestion(GlmAnalysis.Name, "{}", IsStrict: false, MinRows: 10);
        var questions = Enumerable
            .Range(0, 2)
            .Select(i => PlannedQuestion.Of($"q{i}", [], plain with { Imputations = i == imputing ? 5 : null }));
        var plan = new PlannedSites(Folder).PlanOf(Plan) with { Questions = [.. questions] };
        var stored = PlanState.Of(plan) with { Revision = 6, Parties = ["a"], Finished = [new([])] };

        var opened = PlanState.In(stored.ToState().Content);

        Assert.Equal(beginsAgain ? 0 : 1, opened.Finished.Length);
    }

    [Theory]
    [InlineData("Support")]
    [InlineData("Unsupported")]
    public void Find_AChangeOfSitesInAStageOfRelease8_ContinuesWithTheNewcomers(string stage)
    {
        string json = $$$"""{"siteChange":{"stage":"{{{stage}}}","subject":"glm-strict","dryRunLength":2,"parties":["a"]}}""";

        Assert.Equal(SiteChangeStage.Newcomers, SiteChange.Find(Encoding.UTF8.GetBytes(json))!.Stage);
    }

    [Fact]
    public async Task Ask_WithALogOfVersion1_RefusesWhatItRefused()
    {
        await Sites.AskAsync("statistics");
        string book = Sites.SourceOf(0).Book;
        File.WriteAllBytes(book, StoredLogs.AsVersion1(DisclosureLogFile.Read(book)));
        Sites.Rows[0].Add("99,,cook,f,50");

        Assert.Contains("fewer than 10 rows", await Sites.RefusalAsync("statistics"), StringComparison.Ordinal);
    }

    /// <summary>The state with its nodes' marks. With estimand att, all three sites have both arms.</summary>
    private static StudyState AsRelease8(StudyState state)
    {
        double[][] sums = Marked(state.Sums);
        int arms = state.Question.Estimand is null ? -1 : Array.FindIndex(sums, sum => sum is [3]);
        if (arms >= 0)
        {
            sums[arms] = [PersonSignal.Pack(3, 3)];
        }

        return state with
        {
            Revision = 4,
            Sums = sums,
        };
    }

    private static double[][] Marked(double[][] sums) =>
        sums.Length > 2 ? [.. sums[..2], [-sums[2][0], .. sums[2][1..]], .. sums[3..]] : [.. sums];

    private async Task AssertRefusedAsync(string job, SubjectState stored)
    {
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => Sites.AskAsync(job, stored: stored));
        Assert.Contains("job retry", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("`result.*`", refusal.Message, StringComparison.Ordinal);
    }
}
