using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Truth;
using DemoFl.Consent;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A flow has the counts of a plain loop, and shows no small step, alone or with another flow.</summary>
[Slow]
public sealed class CohortFlowTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [{"name": "n", "type": "integer"}, {"name": "arm", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "y", "type": "number"}, {"name": "gap", "type": "number"}]}
        """;

    private const string Head = "sites: [north, east, south, west]\nquestions:\n";

    /// <summary>Both keep the same persons. Their flows differ by the one who is 99, unless she is a nurse.</summary>
    private const string Plain = "  plain: {task: regression, formula: y ~ sex, where: job != 'nurse' and age < 70}\n";
    private const string Aimed = "  aimed: {task: regression, formula: y ~ sex, where: age != 99 and job != 'nurse' and age < 70}\n";

    /// <summary>The first step of the flow and a group of the table differ by a man who is 50.0002.</summary>
    private const string Steps = "  steps: {task: regression, formula: y ~ 1, where: age < 50.0001 and sex == 'f'}\n";
    private const string Groups = "  groups: {task: table-one, by: age < 50.0003, columns: y}\n";

    /// <summary>The persons 0 to 599, dealt to three sites. The last 30 lack an arm, and the first three the column gap.</summary>
    private Hospitals Sites => field ??= new(Folder, Schema, [TableOf(0), TableOf(1), TableOf(2)]) { IsAudited = true };

    private PlannedSites Planned => field ??= new(Folder);

    [Theory]
    [InlineData("n >= 100 and n < 500", "600 | n >= 100: 100, 500 | n < 500: 100, 400 | missing values: 0, 400")]
    [InlineData("n < 100 or n >= 500", "600 | n < 100 or n >= 500: 400, 200 | missing values: 0, 200")]
    [InlineData("arm != 'c' and n < 590", "600 | arm != 'c': 189, 411 | n < 590: 10, 401 | missing values: 20, 381")]
    [InlineData("arm %in% c('a', 'b')", "600 | not missing(arm) and arm in ['a', 'b']: 219, 381 | missing values: 0, 381")]
    [InlineData("n >= 9 and n < 500", "600 | n >= 9; n < 500: 109, 491 | missing values: 0, 491")]
    [InlineData("n < 500 and n >= 9", "600 | n < 500; n >= 9: 109, 491 | missing values: 0, 491")]
    [InlineData("n < 500 and n >= 0", "600 | n < 500; n >= 0: 100, 500 | missing values: 0, 500")]
    [InlineData("n < 500 and n >= 5 and n >= 10", "600 | n < 500: 100, 500 | n >= 5; n >= 10: 10, 490 | missing values: 0, 490")]
    [InlineData("n >= 4 and n >= 9", " | n >= 4; n >= 9: , 591 | missing values: 0, 591")]
    [InlineData("n < 592 and gap > -1", " | n < 592; gap > -1: , 592 | missing values: 3, 589")]
    public async Task Ask_AtAudited_CountsEachStepAndMergesSmallOnes(string where, string expected)
    {
        var result = await Sites.AskAsync($"regression | formula=y ~ 1 | where={where} | level=audited");

        Assert.Equal(expected, TextOf(result));
        double[] stored = StudyState.In(Sites.Seen[^1].State.Content).Sums[^1];
        Assert.Equal(result.Column("flow", "remaining").SkipLast(1).Where(double.IsFinite), stored.Where(count => count > 0));
    }

    [Theory]
    [InlineData("table-one | columns=y")]
    [InlineData("survival | formula=Surv(y + 1, n > 200) ~ 1")]
    [InlineData("cox | formula=Surv(y + 1, n > 200) ~ gap")]
    [InlineData("validate | score=y | score-type=points | outcome=n > 300")]
    public async Task Ask_EveryTask_PrintsTheFlowOnlyWithAFilter(string job)
    {
        var result = await Sites.AskAsync($"{job} | where=n >= 100 | level=audited");
        var unfiltered = await Sites.AskAsync($"{job} | level=audited");

        Assert.Matches(@"Cohort flow\s+step +removed +remaining\s+all persons +600\s+n >= 100 +100 +500", result.ToText());
        Assert.Contains("n &gt;= 100</td>", result.ToPage().Replace("</th>", "</td>", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.DoesNotContain(unfiltered.Tables, table => table.Name == "flow");
    }

    [Fact]
    public async Task Ask_MoreConditionsThanARoundHasWords_JoinsTheLastOnes()
    {
        string where = string.Join(" and ", Enumerable.Range(1, 30).Select(step => $"n >= {10 * step}"));

        var result = await Sites.AskAsync($"table-one | columns=n > 450 | where={where} | level=audited");

        Assert.Equal([600, 590], result.Column("flow", "remaining")[..2]);
        Assert.Equal(300, result.Column("flow", "removed")[1..].Sum());
    }

    [Fact]
    public async Task Ask_WeightsLeaveOutASite_HasAStepForIt()
    {
        var sites = new Hospitals(Folder, Schema, [TableOf(0), TableOf(1), TableOf(2), TableOf(0)]) { IsAudited = true };
        sites.Rows[3].RemoveAll(row => !row.Contains(",a,", StringComparison.Ordinal));

        var result = await sites.AskAsync(
            "table-one | by=arm | columns=y | where=arm != 'c' | propensity=arm == 'b' ~ y + strata(site) | level=audited"
        );

        Assert.Equal("664 | arm != 'c': 189, 475 | missing values: 30, 445 | at a site with one arm: 64, 381", TextOf(result));
    }

    /// <summary>Each person has five rows. The last 30 persons lack an arm, and three persons lack the column gap.</summary>
    [Theory]
    [InlineData("y ~ arm", "n >= 100", "600 | n >= 100: 100, 500 | missing values: 30, 470")]
    [InlineData("y ~ 1", "n < 500 and n >= 9", "600 | n < 500; n >= 9: 109, 491 | missing values: 0, 491")]
    [InlineData("y ~ gap", "n < 500", "600 | n < 500; missing values: 103, 497")]
    [InlineData("y ~ gap", "n < 592", " | n < 592; missing values: , 589")]
    public async Task Ask_RepeatedPersons_CountsThemAndMergesFewIncompleteOnes(string formula, string where, string expected)
    {
        var tables = Enumerable.Range(0, 3).Select(site => TableOf(site)[1..].SelectMany(row => Enumerable.Repeat(row, 5)));
        var withIds = tables.Select(rows => rows.Select(row => $"p{row.Split(',')[0]},{row}").Prepend("patient_id,n,arm,y,gap"));
        var sites = new Hospitals(Folder, Schema, [.. withIds.Select(rows => rows.ToArray())]) { IsAudited = true };

        var result = await sites.AskAsync($"regression | formula={formula} | where={where} | level=audited | independent-rows=true");

        Assert.Equal(expected, TextOf(result));
    }

    [Fact]
    public async Task Ask_AtStrict_HasNoiseThatOtherQuestionsDoNotRedraw()
    {
        string where = string.Join(" and ", Enumerable.Range(1, 7).Select(step => $"n >= {60 * step}"));
        Sites.IsAudited = false;
        await ApproveCohortAsync(where);

        var first = await Sites.AskAsync($"regression | formula=y ~ 1 | where={where}");
        var second = await Sites.AskAsync($"table-one | columns=y,gap | where={where}");

        double[] remaining = first.Column("flow", "remaining");
        double[] truth = [600, 540, 480, 420, 360, 300, 240];
        Assert.Equal(remaining[..7], second.Column("flow", "remaining")[..7]);
        Assert.NotEqual(truth, remaining[..7]);
        Assert.All(truth.Zip(remaining), pair => Assert.InRange(pair.Second - pair.First, -25, 25));
        Assert.Matches(@"all persons +~\d+[\s\S]*missing values .* 180\n", first.ToText().ReplaceLineEndings("\n"));
    }

    [Fact]
    public void Run_AtStrict_MergesAStepThatNoiseCouldExplain()
    {
        var result = StudyEngine.Run(QuestionOf("n >= 100 and n >= 115", isStrict: true), NumbersAtSites()).Result!;

        Assert.Equal(["all persons", "n >= 100; n >= 115", "missing values"], result.Tables[^1].Rows.Select(row => row[0]));
    }

    [Fact]
    public void Run_AtStrictWithManyEmptySteps_GivesTheServerFewCountsToAverage()
    {
        string where = string.Join(" and ", Enumerable.Range(1, 60).Select(step => $"n > -{step}"));
        var question = QuestionOf(where, isStrict: true) with { Formula = "y ~ band", Derive = "band = cut(n, seq(-1, 599, 30))" };

        var state = StudyEngine.Run(question, NumbersAtSites()).State;

        // A flag, all persons, and those after each of ten steps.
        Assert.Equal(12, state.Sums[^1].Length);
    }

    [Fact]
    public async Task Ask_TwoOrdersOfAFilterDifferByOnePerson_TheLogFlagsThem()
    {
        // Only person 300 fails both conditions.
        const string First = "(n < 200 or n > 300)";
        const string Second = "(n < 300 or n > 400)";
        await Sites.AskAsync($"regression | formula=y ~ 1 | where={First} and {Second} | level=audited");
        await Sites.AskAsync($"regression | formula=y ~ 1 | where={Second} and {First} | level=audited");

        Assert.Contains(Sites.QuestionsAt(0)[1].Flags, flag => flag is { Question: 1, Rows: 1 });
        Assert.Empty(Sites.QuestionsAt(1)[1].Flags);
    }

    [Theory]
    [InlineData(Plain + Aimed, true)]
    [InlineData(Aimed, false)]
    [InlineData(Plain + "  women: {task: regression, formula: y ~ age, where: job != 'nurse' and sex == 'f'}\n", false)]
    public void Request_FlowsThatTogetherCountOnePerson_TellsTheOwner(string questions, bool isTold)
    {
        Planned.Hospitals.Rows[0].Add("99,,cook,f,50");

        Assert.Equal(isTold, HasFinding(Planned.Request(Head + questions, 0)));
        Assert.False(HasFinding(Planned.Request(Head + questions, 1)));
    }

    [Theory]
    [InlineData(null, Steps + Groups, true)]
    [InlineData(Steps, Groups, true)]
    [InlineData(Groups, Steps, true)]
    [InlineData(null, Steps + "  same: {task: table-one, by: age < 50.0001, columns: [y, job, sex]}\n", false)]
    public async Task Request_StepThatDiffersFromAGroupByOnePerson_TellsTheOwner(string? answered, string questions, bool isTold)
    {
        Planned.Hospitals.Rows[0].Add("50.0002,,cook,m,50");
        if (answered is not null)
        {
            Planned.Decide(Head + answered);
            await Planned.RunAsync(Head + answered);
        }

        Assert.Equal(isTold, HasFinding(Planned.Request(Head + questions, 0)));
        Assert.False(HasFinding(Planned.Request(Head + questions, 1)));
    }

    [Fact]
    public void Request_TwoOrdersThatDifferByOnePerson_TellsTheOwner()
    {
        Planned.Hospitals.Rows.ForEach(rows => rows.RemoveAll(row => row.Contains("nurse,f", StringComparison.Ordinal)));
        Planned.Hospitals.Rows[0].Add("50,,nurse,f,50");
        const string Orders =
            "  one: {task: regression, formula: y ~ age, where: job != 'nurse' and sex != 'f'}\n"
            + "  two: {task: regression, formula: y ~ age, where: sex != 'f' and job != 'nurse'}\n";

        Assert.True(HasFinding(Planned.Request(Head + Orders, 0)));
    }

    [Fact]
    public async Task Run_AnotherPlansFlowWasAnsweredSinceTheApproval_AsksAgain()
    {
        Planned.Hospitals.Rows[0].Add("99,,cook,f,50");
        Planned.Decide(Head + Aimed);
        Planned.Decide(Head + Plain);
        var result = await Planned.RunAsync(Head + Plain);

        Assert.Equal([601, 401], result.Column("plain-flow", "remaining")[..2]);
        Assert.Contains("needs approval again", await Planned.RefusalAsync(Head + Aimed), StringComparison.Ordinal);
        Assert.True(HasFinding(Planned.Request(Head + Aimed, 0)));
    }

    [Fact]
    public async Task Run_ApprovedInRelease7_HoldsWithoutTheFlow()
    {
        const string Plan = Head + Plain + Aimed;
        Planned.Hospitals.Rows[0].Add("99,,cook,f,50");
        Planned.Decide(Plan);
        var approvals = Planned.Hospitals.SourceOf(0).Approvals;
        var request = Planned.Request(Plan, 0);
        var stored = request with
        {
            Disclosures = [.. request.Disclosures!.Except([DisclosureKeys.CohortFlows, DisclosureKeys.CloseFlows(150)])],
        };
        approvals.RemoveAll();
        approvals.Submit(stored);
        approvals.Decide(stored, RequestState.Approved);

        var result = await Planned.RunAsync(Plan);

        Assert.Equal(["cohort-flow-withheld", "cohort-flow-withheld"], result.Diagnostics.Select(found => found.Code));
        Assert.DoesNotContain(result.Tables, table => table.Name.EndsWith("flow", StringComparison.Ordinal));
        Assert.All(Planned.Sums[^1][PlannedSites.Names.Length..], word => Assert.NotInRange(word, -1000, 1000));

        // The note's remedy.
        const string Amended = $"purpose: With a flow\n{Plan}";
        Assert.True(HasFinding(Planned.Request(Amended, 0)));
        Assert.Contains(PlanWords.Flows, Planned.Request(Amended, 0).Details);
        Planned.Decide(Amended);
        Assert.Equal(601, (await Planned.RunAsync(Amended)).Column("plain-flow", "remaining")[0]);
    }

    private static bool HasFinding(Ask request) =>
        Array.Exists(request.Details, line => line.Contains("conditions set apart 1 of your persons", StringComparison.Ordinal));

    private static StudyQuestion QuestionOf(string where, bool isStrict) =>
        new(GlmAnalysis.Name, Schema, isStrict, MinRows: 10) { Formula = "y ~ 1", Where = where };

    private static double[][][] NumbersAtSites() => [.. Enumerable.Range(0, 600).Select(n => new double[] { n, 0, n % 37, 0 }).Chunk(200)];

    private static string TextOf(TaskResult result)
    {
        var rows = result.Tables.Single(table => table.Name == "flow").Rows;
        return string.Join(" | ", rows.Skip(1).Select(row => $"{row[0]}: {row[1]}, {row[2]}").Prepend($"{rows[0][2]}"));
    }

    private static string[] TableOf(int site)
    {
        return ["n,arm,y,gap", .. Enumerable.Range(0, 200).Select(row => RowOf((3 * row) + site))];

        static string RowOf(int n) => $"{n},{(n < 570 ? $"{"abc"[n / 3 % 3]}" : "")},{n * 7 % 37},{(n < 3 ? null : n % 11)}";
    }

    private async Task ApproveCohortAsync(string where)
    {
        for (int site = 0; site < Sites.Rows.Count; site++)
        {
            await Sites.RefusalAsync($"regression | formula=y ~ 1 | where={where}");
            var approvals = Sites.SourceOf(site).Approvals;
            approvals.Decide(approvals.All.Single(), RequestState.Approved);
        }
    }
}
