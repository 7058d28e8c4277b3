using System.Text.RegularExpressions;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Each way of losing an outcome or a group is refused, its remedy restores the rows, and random gaps are no finding.</summary>
[Slow]
public sealed class MissingRowsTests : InMemoryFolderTests
{
    private const string Group = "group-mostly-missing";
    private const string Event = "event-often-missing";
    private const string Refusal = "leaving out the incomplete rows would change the result";

    private const string Schema = """
        {"target": "died", "fields": [
          {"name": "arm", "type": "string", "categories": ["a", "b", "c"]}, {"name": "days", "type": "number"},
          {"name": "died", "type": "boolean"}, {"name": "cause", "type": "string", "categories": ["heart", "tumour"]},
          {"name": "until_death", "type": "number"}, {"name": "dose", "type": "number"}, {"name": "late", "type": "number"},
          {"name": "sparse", "type": "number"}, {"name": "status", "type": "string", "categories": ["alive", "dead"]}]}
        """;

    private Hospitals Sites => field ??= new(Folder, Schema, [TableOf(1), TableOf(2), TableOf(3)]) { IsAudited = true };

    [Theory]
    [InlineData("survival | formula=Surv(until_death, died) ~ 1", "censored rows")]
    [InlineData("cox | formula=Surv(days, died) ~ arm + late", "censored rows")]
    [InlineData("cox | formula=Surv(days, died) ~ arm | where=cause != 'tumour'", "a column of the filter")]
    [InlineData("survival | formula=Surv(until_death, cause %in% 'heart') ~ 1 | competing=cause %in% 'tumour'", "censored rows")]
    [InlineData("cox | formula=Surv(days, died) ~ arm + dose", "'arm' is c")]
    [InlineData("table-one | by=arm | columns=days | complete=dose", "'arm' is c")]
    [InlineData("regression | formula=died ~ late", "'died' is no")]
    [InlineData("regression | columns=late", "'died' is no")]
    [InlineData("validate | score=late | score-type=points | outcome=died", "'died' is no")]
    [InlineData("cox | formula=Surv(days, cause == 'heart') ~ arm", "(cause == 'heart') %in% TRUE")]
    [InlineData("regression | formula=cause in ['heart'] ~ arm", "%in% TRUE")]
    public async Task Ask_MissingValuesRemoveAGroup_IsRefused(string job, string words) =>
        Assert.Matches($"{Refusal}.*{Regex.Escape(words)}", await Sites.RefusalAsync($"{job} | level=audited"));

    [Theory]
    [InlineData("survival | formula=Surv(until_death, died) ~ 1", "censored rows")]
    [InlineData("regression | columns=arm,dose", "'arm' is c")]
    public async Task Ask_AtStrict_IsRefusedToo(string job, string words) =>
        Assert.Matches($"{Refusal}.*{words}", await Sites.RefusalAsync(job));

    [Theory]
    [InlineData("cox | formula=Surv(ifelse(missing(until_death), days, until_death), died) ~ arm")]
    [InlineData("cox | formula=Surv(days, (cause == 'heart') %in% TRUE or cause %in% c('tumour')) ~ arm")]
    [InlineData("cox | formula=Surv(days, cause %in% c('heart', 'tumour')) ~ arm")]
    public async Task Ask_ByTheRemedy_GivesTheAnswerOfAllRows(string job)
    {
        var expected = await Sites.AskAsync("cox | formula=Surv(days, died) ~ arm | level=audited");

        var result = await Sites.AskAsync($"{job} | level=audited");

        Assert.Empty(FindingsOf(result));
        Assert.Equal(expected.Column("coefficients", "coefficient"), result.Column("coefficients", "coefficient"));
    }

    [Theory]
    [InlineData("cox | formula=Surv(days, died) ~ arm + sparse | level=audited")]
    [InlineData("cox | formula=Surv(days, died) ~ arm + sparse")]
    [InlineData("cox | formula=Surv(days, status == 'dead') ~ arm | level=audited")]
    [InlineData("cox | formula=Surv(days, died) ~ arm | where=cause %in% 'heart' | level=audited")]
    [InlineData("regression | formula=days ~ dose | level=audited")]
    [InlineData("cox | formula=Surv(days, died) ~ arm + dose | where=not missing(dose) | level=audited")]
    [InlineData("regression | formula=days ~ died + late | level=audited")]
    public async Task Ask_RandomGapsOrADeliberateSubgroup_HasNoFinding(string job) => Assert.Empty(FindingsOf(await Sites.AskAsync(job)));

    [Fact]
    public async Task Ask_WeightsLeaveOutASiteOfControls_ItsRandomGapsAreNoFinding()
    {
        Sites.Rows[0].RemoveAll(row => row[1] == ',');
        Sites.Rows[0].AddRange(Enumerable.Range(0, 2000).Select(i => $"a,{1 + (i % 59)},{i % 3 == 0},,,{(i % 2 == 0 ? i % 97 : null)},,,"));

        var result = await Sites.AskAsync(
            "cox | formula=Surv(days, died) ~ arm | where=arm != 'c' | propensity=arm == 'b' ~ dose | estimand=att | level=audited"
        );

        Assert.Empty(FindingsOf(result));
    }

    [Fact]
    public async Task Ask_FewSurvivorsLackACause_IsRefused()
    {
        Sites.Rows.ForEach(rows => rows.RemoveAll(row => row.Contains("false", StringComparison.Ordinal) && row[2] != '1'));

        string refusal = await Sites.RefusalAsync(
            "survival | formula=Surv(days, cause == 'heart') ~ 1 | censoring=cause == 'tumour' | level=audited"
        );

        Assert.Matches($"{Refusal}.*%in% TRUE", refusal);
    }

    [Theory]
    [InlineData("discharged alive")]
    [InlineData("non-relapse mortality")]
    public async Task Ask_BlanksBesideAnOutcomeWithAHarmlessWord_AreRefused(string label)
    {
        string Renamed(string text) => text.Replace("alive", label, StringComparison.Ordinal);
        string[][] tables = [.. Enumerable.Range(1, 3).Select(seed => Array.ConvertAll(TableOf(seed), Renamed))];
        var sites = new Hospitals(Folder, Renamed(Schema), [.. tables]) { IsAudited = true };

        string refusal = await sites.RefusalAsync("cox | formula=Surv(days, status == 'dead') ~ arm | level=audited");

        Assert.Matches($"{Refusal}.*%in% TRUE", refusal);
    }

    [Fact]
    public async Task Result_StoredWithAWarning_KeepsItsNumbersAndTheWarning()
    {
        const string Job = "cox | formula=Surv(days, died) ~ arm + sparse | level=audited";
        var result = await Sites.AskAsync(Job);
        var stored = StudyState.In(File.ReadAllBytes(Folder["last.state"]));
        stored.Sums[3][0] = 1;

        var opened = Sites.ResultOf(Sites.ValuesOf(Job), stored.ToState());

        Assert.Equal(result.Column("coefficients", "coefficient"), opened.Column("coefficients", "coefficient"));
        Assert.Equal(Group, Assert.Single(FindingsOf(opened)).Code);
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public async Task Ask_ASmallGroupIsLost_StoresOnlyAVerdictOnTenOrMore(int lost, bool isRefused)
    {
        // Arm c has only these rows, and 30 other rows lack the dose too.
        Sites.Rows.ForEach(rows => rows.RemoveAll(row => row.StartsWith('c')));
        Sites.Rows[0].AddRange(Enumerable.Range(1, lost).Select(days => $"c,{days},true,,,,,,"));
        Sites.Rows[1].AddRange(Enumerable.Range(1, 30).Select(days => $"a,{days},false,,,,,,"));

        var refusal = await Record.ExceptionAsync(() => Sites.AskAsync("regression | formula=days ~ arm + dose | level=audited"));

        Assert.Equal(isRefused, refusal is not null);
        double[] stored = StudyState.In(Sites.Seen[^1].State.Content).Sums[3];
        Assert.Equal([0, 0, isRefused ? 2 : 0, 0, 0, 0, 0, 0], stored);
    }

    [Fact]
    public async Task Ask_AtStrict_SendsNoisyCountsThatRepeatingDoesNotRedraw()
    {
        const string Job = "survival | formula=Surv(until_death, died) ~ arm";
        await Sites.RefusalAsync(Job);
        long[] first = Sites.Seen[3].Sum;
        await Sites.RefusalAsync(Job);
        long[] again = Sites.Seen[3].Sum;
        await Sites.RefusalAsync($"{Job} | level=audited");

        Assert.Equal(first, again);
        Assert.Equal(first.Length, Sites.Seen[3].Sum.Length);
        Assert.NotEqual(first, Sites.Seen[3].Sum);
    }

    private static IEnumerable<Diagnostics.Diagnostic> FindingsOf(TaskResult result) =>
        result.Diagnostics.Where(diagnostic => diagnostic.Code is Group or Event);

    /// <summary>
    /// Half die. Only they have a cause and a time until death, and only a tenth of the others have the column late. Arm c has no dose.
    /// At random, 80 % lack the column sparse, and 40 % the status.
    /// </summary>
    private static string[] TableOf(int seed)
    {
        var random = new Random(seed);
        return ["arm,days,died,cause,until_death,dose,late,sparse,status", .. Enumerable.Range(0, 300).Select(RowOf)];

        string RowOf(int row)
        {
            char arm = "abc"[row % 3];
            bool died = random.Next(2) == 0;
            int days = random.Next(1, 60);
            string[] cells =
            [
                $"{arm},{days},{(died ? "true" : "false")}",
                died ? random.GetItems(["heart", "tumour"], 1)[0] : "",
                died ? $"{days}" : "",
                Number(arm != 'c'),
                Number(died || random.Next(10) == 0),
                Number(random.Next(5) == 0),
                random.Next(5) < 2 ? "" : Status(died),
            ];
            return string.Join(',', cells);
        }

        string Number(bool isKnown) => isKnown ? $"{random.Next(100)}" : "";

        static string Status(bool died) => died ? "dead" : "alive";
    }
}
