using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Data that break a model's assumption give R's answer, a refusal or a warning. The numbers are R's.</summary>
[Slow]
public sealed class ModelAssumptionTests : InMemoryFolderTests
{
    private const string Matched = "regression | formula=ill ~ smoker + strata(factor(pair))";
    private const string Delayed = "cox | formula=Surv(entered, left, ill) ~ smoker";
    private const string Tested = "cox | formula=Surv(days, ill) ~ smoker | ph-test=log";

    private const string Schema = """
        {"fields": [
          {"name": "pair", "type": "integer", "constraints": {"minimum": 0, "maximum": 299}},
          {"name": "ill", "type": "boolean"}, {"name": "smoker", "type": "boolean"}, {"name": "insulin", "type": "boolean"},
          {"name": "entered", "type": "integer"}, {"name": "days", "type": "integer"}, {"name": "left", "type": "integer"},
          {"name": "status", "type": "string", "categories": ["alive", "cancer", "heart"]},
          {"name": "ward", "type": "string", "categories": ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k"]},
          {"name": "job", "type": "string", "categories": ["clerk", "cook", "actor", "other"]}]}
        """;

    /// <summary>300 pairs of a case and a control. Every tenth row leaves on its day of entry, and five take insulin.</summary>
    private Hospitals Sites => field ??= new Hospitals(Folder, Schema, [TableOf(0), TableOf(1), TableOf(2)]);

    [Fact]
    public async Task Regression_MatchedPairs_IsRefusedWithAFormulaThatEqualsClogit()
    {
        Assert.Contains("Surv(2 - case, case)", await Sites.RefusalAsync($"{Matched} | level=audited"), StringComparison.Ordinal);

        Assert.Equal(
            1.12214278608,
            CoefficientOf(await AskAsync("cox | formula=Surv(2 - ill, ill) ~ smoker + strata(factor(pair))")),
            1e-7
        );
    }

    [Theory]
    [InlineData("regression | formula=days ~ smoker + cluster(ward)", "write cluster(site:ward)")]
    [InlineData("regression | formula=days ~ smoker + (1|ward)", "write (1 | site:ward)")]
    [InlineData("cox | formula=Surv(days, ill) ~ smoker + cluster(ward)", "may span sites")]
    public async Task Ask_GroupsThatMaySpanSites_IsRefusedBeforeAnyRound(string question, string words)
    {
        var refusal = await Assert.ThrowsAnyAsync<FormatException>(() => AskAsync(question));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Sites.Seen);
    }

    [Theory]
    [InlineData("regression | formula=ill ~ smoker + strata(ward)", "18.2 rows on average")]
    [InlineData("regression | formula=days ~ smoker + cluster(site:ward) | where=ward not in ['a', 'b']", "only 27 groups")]
    [InlineData("regression | formula=pair ~ smoker + (1|site:ward) | where=ward not in ['a', 'b']", "only 27 groups")]
    [InlineData("validate | score=days + smoker | outcome=Surv(entered, left, ill)", "'entered' equals 'left' in 60 rows")]
    public async Task Ask_WithABrokenAssumption_WarnsOnce(string question, string words) =>
        Assert.Single((await AskAsync(question)).Diagnostics.WarningTexts(), warning => warning.Contains(words, StringComparison.Ordinal));

    [Theory]
    [InlineData("regression | formula=ill ~ smoker + strata(status)")]
    [InlineData("regression | formula=days ~ smoker + strata(factor(pair))")]
    [InlineData("regression | formula=days ~ smoker + cluster(pair)")]
    [InlineData("regression | formula=days ~ smoker + cluster(site:ward)")]
    [InlineData("regression | formula=pair ~ smoker + (1|site:ward)")]
    [InlineData($"{Delayed} | where=left > entered")]
    [InlineData("regression | formula=days ~ smoker + cluster(site:ward) | where=ward != 'a'")]
    [InlineData(Tested)]
    public async Task Ask_WithSoundAssumptions_HasNoWarning(string question) => Assert.Empty((await AskAsync(question)).Diagnostics);

    [Fact]
    public async Task Cox_TimesThatDifferByRounding_AreTies() =>
        Assert.Equal(
            0.688972741244,
            CoefficientOf(await AskAsync("cox | formula=Surv(entered / 10, entered / 10 + days / 10, ill) ~ smoker")),
            1e-7
        );

    [Fact]
    public async Task Survival_DifferencesOfDecimalYears_AreTies()
    {
        var result = await AskAsync(
            "survival | formula=Surv((20000 + entered + days) / 10 - (20000 + entered) / 10, ill) ~ smoker | times=0.7"
        );

        Assert.Equal([0.822042612020, 0.663768616756], result.Column("times", "survival"), (a, b) => Math.Abs(a - b) < 1e-9);
        Assert.Equal(30.9554024227, result.Column("tests", "statistic")[0], 1e-7);
    }

    [Theory]
    [InlineData("audited", "'entered' equals 'left' in 60 rows")]
    [InlineData("strict", "'entered' equals 'left' in about ")]
    public async Task Cox_EntryEqualsExit_LeavesTheRowOutAndWarns(string level, string warning)
    {
        var result = await Sites.AskAsync($"{Delayed} | level={level}");

        Assert.Equal(0.593754247271, CoefficientOf(result), 1e-7);
        Assert.Equal(540, (long)result.Details["rows"]!);
        Assert.StartsWith(warning, Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cox_OneRowWithoutFollowUp_CannotBeDifferencedAtStrict()
    {
        Sites.Rows.ForEach(rows => rows.RemoveAll(row => row.Split(',')[4] == row.Split(',')[6]));
        Sites.Rows[0].Add(RowOf(3));
        await Sites.AskAsync(Delayed);

        Assert.Contains("approve", await Sites.RefusalAsync("regression | formula=ill ~ smoker"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("weights=40 + entered | robust=true")]
    [InlineData("propensity=smoker ~ status")]
    public async Task Cox_WithWeights_ShowsNoTestOfProportionalHazards(string weights)
    {
        var result = await AskAsync($"{Tested} | {weights}");

        Assert.DoesNotContain(result.Tables, table => table.Name == "proportional-hazards");
        Assert.Contains("not valid with weights", Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("level=strict")]
    [InlineData("level=audited | propensity=smoker ~ entered")]
    public async Task TableOne_ARareYesOrNo_IsSuppressed(string keys)
    {
        var result = await Sites.AskAsync($"table-one | by=smoker | columns=insulin,days | {keys}");

        var line = Assert.Single(result.Tables.SelectMany(table => table.Rows), row => row[0] is "insulin");
        Assert.Equal("insulin suppressed suppressed suppressed", string.Join(' ', line.Take(4)));
        Assert.DoesNotContain("100.0", result.ToText(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("job", "job[T.cook] job[T.other]")]
    [InlineData("job | where=pair > 1", "job[T.cook + actor + other]")]
    [InlineData("relevel(job, ref = 'other') | where=pair > 1", "job[T.clerk]")]
    public async Task Regression_MergedCategories_AreOtherOnlyIfAllAreRare(string terms, string expected)
    {
        var result = await AskAsync($"regression | formula=days ~ {terms}");

        Assert.Equal(expected, string.Join(' ', result.Tables[0].Rows.Skip(1).Select(row => row[0])));
    }

    private static string[] TableOf(int site) =>
        ["pair,ill,smoker,insulin,entered,days,left,status,ward,job", .. Enumerable.Range(200 * site, 200).Select(RowOf)];

    private static string RowOf(int n)
    {
        string[] statuses = ["alive", "cancer", "heart"];
        string[] jobs = n < 12 ? ["actor", "other"] : ["clerk", "cook"];
        int ill = 1 - (n % 2);
        int smoker = n * n % 7 < 2 + ill ? 1 : 0;
        int entered = n * 7 % 50;
        int days = 1 + (n * n % 23);
        int left = n % 10 == 3 ? entered : entered + days;
        return $"{n / 2},{ill},{smoker},{(n < 5 ? 1 : 0)},{entered},{days},{left},{statuses[n % 3]},{(char)('a' + (n % 11))},{jobs[n % 2]}";
    }

    private static double CoefficientOf(TaskResult result) => result.Column("coefficients", "coefficient")[^1];

    private Task<TaskResult> AskAsync(string question) => Sites.AskAsync($"{question} | level=audited");
}
