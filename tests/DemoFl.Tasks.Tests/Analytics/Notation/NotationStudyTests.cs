using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Notation;

/// <summary>R's notation in whole questions: stored jobs, and the disclosure rules.</summary>
public sealed class NotationStudyTests : InMemoryFolderTests
{
    private const string Misread = "notation-read-otherwise";

    private Hospitals Sites => field ??= new(Folder, NotationTable.Schema, [Lines(1), Lines(2), Lines(3)]) { KeepsBooks = false };

    [Fact]
    public async Task Ask_NamedEventOfSurv_CountsTheEventsWhileAStoredJobKeepsItsReadingAndWarns()
    {
        const string Job = "cox | level=audited | formula=Surv(time, event = event) ~ test";
        int events = Sites.Rows.Sum(rows => rows.Count(row => row.Split(',')[6] == "TRUE"));
        var stored = JobFactory.Make(Sites.ValuesOf(Job).WithStoredExpressions());

        var ofNew = await Sites.AskAsync(Job);
        var ofStored = await Sites.AskAsync(Job, stored: stored.Begin);

        Assert.Equal(events, (long)ofNew.Details["events"]!);
        Assert.DoesNotContain(Misread, CodesOf(ofNew));
        Assert.Equal(Sites.Rows.Sum(rows => rows.Count), (long)ofStored.Details["events"]!);
        Assert.Contains(Misread, CodesOf(ofStored));
        Assert.Contains(stored.Description.Diagnostics, found => found.Code == Misread);
    }

    /// <summary>The values of n are 0, 1 and 2, within wider bounds.</summary>
    [Theory]
    [InlineData("relevel(factor(n), ref = 2)", "none", "factor(n) = 1")]
    [InlineData("relevel(factor(n), ref = '2')", "n > 0", "factor(n) = 2")]
    [InlineData("relevel(code, ref = 2)", "none", "code = 4")]
    [InlineData("C(code, Treatment(2))", "none", "code = 2")]
    [InlineData("relevel(cut(n, -2:2), ref = 3)", "none", "cut(n, -2:2) = (0, 1]")]
    [InlineData("relevel(factor(cut(n, -2:2)), ref = 3)", "none", "factor(cut(n, -2:2)) = (1, 2]")]
    [InlineData("relevel(factor(code), ref = 2)", "code != '2'", "factor(code) = 4")]
    public async Task Ask_NumberAsReference_IsAPosition(string term, string where, string reference)
    {
        var result = await Sites.AskAsync($"regression | level=audited | formula=time ~ {term} | where={where}");

        Assert.Contains($"Reference categories: {reference}.", result.Notes);
        Assert.DoesNotContain(Misread, CodesOf(result));
    }

    [Theory]
    [InlineData("relevel(factor(n), ref = 2)", "none", true)]
    [InlineData("relevel(factor(n), ref = 2)", "n > 0", false)]
    [InlineData("relevel(code, ref = 6)", "none", false)]
    public async Task Ask_NumberThatIsReadAsALabel_IsRefused(string term, string where, bool isStored)
    {
        string job = $"regression | level=audited | formula=time ~ {term} | where={where}";
        var begun = isStored ? JobFactory.Make(Sites.ValuesOf(job).WithStoredExpressions()).Begin : null;
        var refusal = await Assert.ThrowsAsync<NoAnswerException>(() => Sites.AskAsync(job, stored: begun));

        Assert.Contains("write the category in quotes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_PositionInAFactorOfAColumn_SkipsACategoryWithoutRows()
    {
        Sites.Rows.ForEach(rows => rows.RemoveAll(row => row.Contains(",north,", StringComparison.Ordinal)));

        var result = await Sites.AskAsync("regression | level=audited | formula=time ~ relevel(factor(word), ref = 2)");

        Assert.Contains("Reference categories: factor(word) = west.", result.Notes);
    }

    [Fact]
    public void Make_ComparisonOfCategoriesWithOther_IsRefused()
    {
        const string Field = """{"name": "stage", "type": "string", "categories": ["I", "III", "(other)"], "rareAs": "(other)"}""";
        Folder.Write("rare.json", $$"""{"fields": [{{Field}}, {"name": "x", "type": "number"}]}""");
        string[] keys = ["task=table-one", "level=audited", $"schema={Folder["rare.json"]}", "where=ordered(stage) >= 'III'"];

        var refusal = Assert.ThrowsAny<FormatException>(() => JobFactory.Make(JobFile.Read(null, keys)));

        Assert.Contains("have no order", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("none", false)]
    [InlineData("no > 0", true)]
    public async Task Ask_Scale_SaysSoIfItsRowsAreNotAll(string where, bool hasNote)
    {
        var result = await Sites.AskAsync($"regression | level=audited | formula=time ~ scale(x) | where={where}");

        Assert.Equal(hasNote, result.Notes.Any(note => note.StartsWith("scale()", StringComparison.Ordinal)));
    }

    [Fact]
    public void Make_PlanThatComparesUnorderedCategories_IsRefusedWithTheQuestion()
    {
        var plan = Sites.ValuesOf("study | questions={first: {task: table-one, columns: x, where: word > 'north'}}");

        string message = Assert.Throws<SettingsException>(() => JobFactory.Make(plan)).Message;

        Assert.Matches("question 'first'.*have no order", message);
    }

    [Fact]
    public void Make_DateOfATime_IsRefusedUnlessTheJobIsStored()
    {
        Folder.Write("times.json", """{"fields": [{"name": "at", "type": "datetime"}, {"name": "x", "type": "number"}]}""");
        string[] keys = ["task=table-one", "level=audited", $"schema={Folder["times.json"]}"];
        var job = JobFile.Read(null, [.. keys, "where=as.Date(at) == '2020-01-31'"]);

        var refusal = Assert.ThrowsAny<FormatException>(() => JobFactory.Make(job));
        var kept = JobFactory.Make(job.ForResuming());
        var dropped = JobFactory.Make(JobFile.Read(null, [.. keys, "where=as_date(at) == '2020-01-31'"]));

        Assert.Contains("write as_date(at)", refusal.Message, StringComparison.Ordinal);
        Assert.Equal([Misread], kept.Description.Diagnostics.Select(found => found.Code));
        Assert.Empty(dropped.Description.Diagnostics);
    }

    [Theory]
    [InlineData("ifelse(x > 3, NA, x)", false)]
    [InlineData("case_when(x < 0 ~ 'low', x > 1 ~ 'high')", true)]
    public async Task Ask_RowsWithoutAValue_WarnUnlessTheExpressionStatesThem(string term, bool warns)
    {
        var result = await Sites.AskAsync($"regression | level=audited | formula=time ~ {term}");

        Assert.Equal(warns, CodesOf(result).Contains("values-undefined"));
    }

    [Fact]
    public async Task Ask_RareRecodedCategories_AreMergedWithoutAnOrder()
    {
        const string Group = "case_when(time < 14 ~ 'a', time > 221.5 ~ 'z', test ~ 'm', TRUE ~ 'n')";

        var result = await Sites.AskAsync($"table-one | level=audited | derive=group = {Group} | columns=group");

        Assert.Equal("""{"group":{"other":["a","z"]}}""", result.Details["merged"]!.ToJsonString());
    }

    [Theory]
    [InlineData("pmin(x, 2)")]
    [InlineData("poly(x, 2, raw = TRUE)")]
    [InlineData("addNA(arm)")]
    [InlineData("factor(arm, levels = c('c', 'a'))")]
    public void Make_DerivationAtLevelStrict_MustBeListedInTheCohort(string term)
    {
        var job = Sites.ValuesOf($"regression | formula=time ~ {term}");

        Assert.Contains("must be listed in the cohort", Assert.ThrowsAny<FormatException>(() => JobFactory.Make(job)).Message);
    }

    /// <summary>One patient is 51.5 years old, and one is over 90.</summary>
    [Theory]
    [InlineData("age + y * (age > 90)", "age + y * (pmax(age, 90) - 90)")]
    [InlineData("ifelse(age == 51.5, y, age)", "case_when(age == 51.5 ~ y, TRUE ~ age)")]
    [InlineData("age + y * (age == 51.5)", "age + y * between(age, 51.5, 51.5)")]
    [InlineData("age + y * (age == 51.5)", "coalesce(na_if(age, 51.5), y)")]
    public void Request_ConditionThatADerivationImplies_IsFoundLikeAWrittenOne(string written, string implied)
    {
        var sites = new PlannedSites(Folder);
        sites.Hospitals.Rows[0].RemoveAll(row => row.StartsWith("51.5,", StringComparison.Ordinal));
        sites.Hospitals.Rows[0].AddRange(["51.5,,cook,f,50", "90.1,,cook,m,40"]);

        Assert.Equal("High", RiskOf(written));
        Assert.Equal("High", RiskOf(implied));
        Assert.NotEqual("High", RiskOf("pmax(age, 50)"));

        string RiskOf(string value)
        {
            string plan = $"sites: [north, east, south, west]\nquestions:\n  q: {{task: table-one, columns: v, derive: \"v = {value}\"}}";
            return $"{sites.Request(plan, 0).Summary!.Worst.Risk}";
        }
    }

    private static string[] Lines(int seed) => NotationTable.Lines(seed, rows: 150, blanks: 0);

    private static string[] CodesOf(TaskResult result) => [.. result.Diagnostics.Select(found => found.Code)];
}
