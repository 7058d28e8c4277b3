using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Jobs;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>No risk takes another outcome for censoring unasked, and no covariate reads the future or a time in the wrong zone.</summary>
[Slow]
public sealed class SurvivalMeaningTests : InMemoryFolderTests
{
    private const int RowsPerSite = 200;
    private const int Horizon = 30;

    private const string Schema = """
        {"fields": [
          {"name": "arm", "type": "string", "categories": ["control", "drug"]}, {"name": "age", "type": "integer"},
          {"name": "days", "type": "integer"}, {"name": "status", "type": "string", "categories": ["censored", "death", "relapse"]},
          {"name": "code", "type": "integer", "constraints": {"minimum": 0, "maximum": 2}},
          {"name": "lung", "type": "integer", "constraints": {"minimum": 0, "maximum": 2}}, {"name": "ended", "type": "boolean"},
          {"name": "cause", "type": "string", "categories": ["heart", "tumour"]},
          {"name": "vital", "type": "string", "categories": ["alive", "dead"]}, {"name": "cause_code", "type": "integer"},
          {"name": "enrolled", "type": "datetime"}, {"name": "left", "type": "datetime"}]}
        """;

    private Hospitals Sites => field ??= new(Folder, Schema, [TableOf(1), TableOf(2), TableOf(3)]) { IsAudited = true };

    [Theory]
    [InlineData("survival | formula=Surv(days, status == 'relapse') ~ arm", "status == \"death\"")]
    [InlineData("survival | formula=Surv(days, status == 'death') ~ arm | hazard-ratio=true", "status == \"relapse\"")]
    [InlineData("survival | formula=Surv(days, back) ~ 1 | derive=back = status == 'relapse'", "status == \"death\"")]
    [InlineData("survival | formula=Surv(pmin(days, 30), status == 'relapse' & days / 30 <= 1) ~ 1", "status == \"death\"")]
    [InlineData("survival | formula=Surv(days, status == 'relapse') ~ 1 | censoring=status == 'censored'", "status == \"death\"")]
    [InlineData("survival | formula=Surv(days, status == 'relapse') ~ 1 | competing=age > 70", "status == \"death\"")]
    [InlineData("survival | formula=Surv(days, cause %in% 'heart') ~ 1", "cause == \"tumour\"")]
    [InlineData("survival | formula=Surv(days, ended & cause == 'heart') ~ 1", "cause == \"tumour\"")]
    [InlineData("survival | formula=Surv(days, vital == 'alive') ~ 1", "vital == \"dead\"")]
    [InlineData("cox | formula=Surv(days, status == 'relapse') ~ arm | at=arm", "status == \"death\"")]
    public void Make_ACategoryIsNeitherCompetingNorCensoring_IsRefused(string job, string category) =>
        Assert.Contains($"rows with {category} would count as censored", RefusalOf(job), StringComparison.Ordinal);

    [Theory]
    [InlineData("censored|non-relapse mortality|relapse", "non-relapse mortality")]
    [InlineData("censored|discharged alive|relapse", "discharged alive")]
    [InlineData("ongoing|live birth|relapse", "live birth")]
    [InlineData("ongoing|lost|relapse", "lost")]
    [InlineData("mortality|relapse", "mortality")]
    public void Make_AnOutcomeWithAHarmlessWord_IsRefused(string categories, string refused)
    {
        string listed = string.Join("\", \"", categories.Split('|'));
        string schema = Schema.Replace("censored\", \"death\", \"relapse", listed, StringComparison.Ordinal);
        var question = new StudyQuestion("survival", schema, IsStrict: false, 10) { Formula = "Surv(days, status == 'relapse') ~ 1" };

        var refusal = Assert.ThrowsAny<FormatException>(() => OtherCauses.RequireDeclared(Analysis.Of(question)));

        Assert.Contains($"rows with status == \"{refused}\" would count as censored", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("well")]
    [InlineData("remission")]
    [InlineData("gesund")]
    public void Make_TheOnlyOtherCategory_StandsForThoseAtRisk(string other)
    {
        string schema = Schema.Replace("censored\", \"death", other, StringComparison.Ordinal);
        var question = new StudyQuestion("survival", schema, IsStrict: false, 10) { Formula = "Surv(days, status == 'relapse') ~ 1" };

        Assert.Null(Record.Exception(() => OtherCauses.RequireDeclared(Analysis.Of(question))));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public async Task Ask_AnUndeclaredCode_IsRefusedOnlyIfTenPersonsHaveIt(int persons, bool isRefused)
    {
        Sites.Rows[1].AddRange(Enumerable.Range(1, persons).Select(days => $"drug,50,{days},censored,0,1,false,,alive,7,,"));

        var refusal = await Record.ExceptionAsync(() =>
            AskAsync("survival | formula=Surv(days, cause_code %in% 1) ~ 1 | censoring=cause_code != 7")
        );

        Assert.Equal(isRefused, refusal is not null);
    }

    [Theory]
    [InlineData("cause_code == 1", 3, false)]
    [InlineData("cause_code == 1", 4, true)]
    [InlineData("cause_code == 0", 3, false)]
    [InlineData("cause_code == 0", 4, true)]
    public async Task Ask_ACodeThatIsRareAtEachSite_IsJudgedInTheTotal(string happened, int persons, bool isRefused)
    {
        foreach (var rows in Sites.Rows)
        {
            rows.Clear();
            rows.AddRange(Enumerable.Range(1, 60).Select(days => $"drug,50,{days},censored,0,1,false,,alive,{days % 2},,"));
            rows.AddRange(Enumerable.Range(1, persons).Select(days => $"drug,50,{days},censored,0,1,false,,alive,7,,"));
        }

        var refusal = await Record.ExceptionAsync(() => AskAsync($"survival | formula=Surv(days, {happened}) ~ 1"));

        Assert.Equal(isRefused, refusal?.Message.Contains("has further codes", StringComparison.Ordinal) == true);
        Assert.Equal(isRefused, refusal is not null);
    }

    [Fact]
    public async Task Ask_TheEventsCodeIsRareAtEverySite_TheOtherCodesAreStillJudged()
    {
        Sites.Rows.ForEach(rows => rows.RemoveAll(row => row.Contains("relapse", StringComparison.Ordinal)));
        Sites.Rows.ForEach(rows => rows.AddRange(Enumerable.Range(1, 8).Select(days => $"drug,50,{days},relapse,2,2,true,,alive,2,,")));

        string refusal = await Sites.RefusalAsync("survival | formula=Surv(days, code == 2) ~ 1 | level=audited");

        Assert.Contains("'code' has further codes", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void TermsOf_AQuestionWithCensoring_NameIt()
    {
        var question = new StudyQuestion("survival", Schema, IsStrict: true, 10) { Censoring = "code != 7" };

        Assert.Contains("censoring: code != 7\n", Cohort.TermsOf(question), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("survival | formula=Surv(days, ended) ~ 1 | times=LONG", "list at most 100 times, in at most 2000 characters.")]
    [InlineData("survival | formula=Surv(days, ended) ~ 1 | where=age in [LONG]", "longer than 2000 characters.")]
    [InlineData("cox | formula=Surv(days, ended) ~ I(age in [LONG])", "a dot stands for all other columns.")]
    public void Make_AnOverlongKey_NamesItsOwnLimit(string job, string end)
    {
        string numbers = string.Join(',', Enumerable.Range(1, 2_000));

        Assert.EndsWith(end, RefusalOf(job.Replace("LONG", numbers, StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("survival | formula=Surv(days, code == 2) ~ 1", "code")]
    [InlineData("survival | formula=Surv(days, code == 2) ~ 1 | censoring=code == 0", "code")]
    [InlineData("cox | formula=Surv(days, code %in% 1) ~ arm | at=arm", "code")]
    [InlineData("survival | formula=Surv(days, cause_code %in% 1) ~ 1", "cause_code")]
    [InlineData("survival | formula=Surv(days, age == 50) ~ 1", "age")]
    public async Task Ask_ACodeIsNeitherCompetingNorCensoring_IsRefused(string job, string column) =>
        Assert.Contains($"'{column}' has further codes", await Sites.RefusalAsync($"{job} | level=audited"), StringComparison.Ordinal);

    [Theory]
    [InlineData("cox | formula=Surv(days, status == 'relapse') ~ arm")]
    [InlineData("survival | formula=Surv(days, status != 'censored') ~ 1")]
    [InlineData("survival | formula=Surv(days, status == 'relapse') ~ 1 | where=status != 'death'")]
    [InlineData("survival | formula=Surv(days, ended & cause == 'heart') ~ 1 | competing=ended")]
    [InlineData("survival | formula=Surv(days, cause %in% c('heart', 'tumour')) ~ 1")]
    [InlineData("survival | formula=Surv(days, status %in% c('death', 'relapse')) ~ 1")]
    [InlineData("survival | formula=Surv(days, code %in% c(1, 2)) ~ 1")]
    [InlineData("survival | formula=Surv(days, ended %in% TRUE) ~ 1")]
    [InlineData("survival | formula=Surv(days, lung == 2) ~ 1")]
    [InlineData("survival | formula=Surv(days, code > 0) ~ 1")]
    [InlineData("survival | formula=Surv(days, code == 2) ~ 1 | competing=code == 1")]
    [InlineData("survival | formula=Surv(days, code == 2) ~ 1 | censoring=code == 1")]
    [InlineData("survival | formula=Surv(days, age > 60) ~ 1")]
    [InlineData("survival | formula=Surv(pmin(days, 30), vital == 'dead' & days <= 30) ~ 1")]
    [InlineData("cox | formula=Surv(age, age + days / 5, ended) ~ arm + age")]
    [InlineData("cox | formula=Surv(days, ended) ~ tt(arm) | periods=20")]
    [InlineData("cox | formula=Surv(left - enrolled, ended) ~ arm")]
    public async Task Ask_ACorrectQuestion_IsAnswered(string job) => Assert.NotEmpty((await AskAsync(job)).Tables);

    [Fact]
    public async Task Cox_WithTheCompetingCause_GivesTheShareThatHasRelapsed()
    {
        var cells = Sites.Rows.SelectMany(rows => rows, (_, row) => row.Split(','));
        double share = cells.Average(row => row[3] == "relapse" && int.Parse(row[2], provider: null) <= Horizon ? 1.0 : 0);

        var result = await AskAsync(
            $"cox | formula=Surv(days, status == 'relapse') ~ arm | at=arm | times={Horizon} | competing=status == 'death'"
        );

        Assert.Equal(share, result.Column("risks", "risk").Average(), tolerance: 0.01);
    }

    [Fact]
    public async Task Survival_WithDeathDeclaredAsCensoring_IsKaplanMeierAndSaysSo()
    {
        var rows = Sites.Rows.SelectMany(site => site, (_, row) => row.Split(','));
        var exits = rows.Select(row => (Day: int.Parse(row[2], provider: null), IsEvent: row[3] == "relapse")).ToList();
        var hazards = Enumerable.Range(1, Horizon).Select(day => exits.Where(exit => exit.Day >= day).Average(exit => Ends(exit, day)));

        var result = await AskAsync(
            $"survival | formula=Surv(days, status == 'relapse') ~ 1 | times={Horizon} | censoring=status == 'death'"
        );

        Assert.Equal(hazards.Aggregate(1.0, (survival, hazard) => survival * (1 - hazard)), result.Column("times", "survival")[0], 12);
        Assert.Contains("Rows with status == 'death' were taken as censored.", result.Notes);

        static double Ends((int Day, bool IsEvent) exit, int day) => exit == (day, true) ? 1 : 0;
    }

    [Theory]
    [InlineData("censoring=age > 70", "conditions on the columns of the formula's event")]
    [InlineData("censoring=status == 'death' | competing=status == 'death'", "remove them from censoring")]
    public void Make_CensoringThatNamesNoCensoredOutcome_IsRefused(string keys, string cause) =>
        Assert.Contains(cause, RefusalOf($"survival | formula=Surv(days, status == 'relapse') ~ 1 | {keys}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("cox | formula=Surv(days, ended) ~ arm + I((arm == 'drug') * days / 365)", "days")]
    [InlineData("cox | formula=Surv(days, ended) ~ arm * late | derive=years = days / 365; late = years > 1", "days")]
    [InlineData("cox | formula=Surv(months, ended) ~ arm + log(days) | derive=months = ceiling(days / 30)", "days")]
    [InlineData("cox | formula=Surv(left - enrolled, ended) ~ year(enrolled) + year(left)", "left")]
    [InlineData("cox | formula=Surv(age, age + days / 365, ended) ~ age + days", "days")]
    [InlineData("cox | formula=Surv(days, ended) ~ arm + offset(log(days))", "days")]
    [InlineData("cox | formula=Surv(days, ended) ~ arm + strata(days > 20)", "days")]
    [InlineData("cox | formula=Surv(days, ended) ~ arm | propensity=arm ~ age + days", "days")]
    [InlineData("survival | formula=Surv(days, ended) ~ I(days > 20)", "days")]
    [InlineData("validate | formula=Surv(days, ended) ~ arm + days", "days")]
    [InlineData("validate | score=age - days | score-type=points | outcome=Surv(days, ended)", "days")]
    public void Make_ACovariateReadsTheOutcomesTime_IsRefused(string job, string column) =>
        Assert.Matches($@"it reads '{column}', the outcome's own time.*tt\(arm\)", RefusalOf(job));

    [Theory]
    [InlineData("cox | formula=Surv(days, ended) ~ arm + month(enrolled)")]
    [InlineData("cox | formula=Surv(days, ended) ~ arm | where=enrolled >= '2021-02-01'")]
    [InlineData("cox | formula=Surv(as_date(left) - as_date(enrolled), ended) ~ arm")]
    public async Task Ask_TheDayOfATimeInUtc_IsRefusedByTheSites(string job) =>
        Assert.Contains("'enrolled' has times in UTC", await Sites.RefusalAsync($"{job} | level=audited"), StringComparison.Ordinal);

    /// <summary>Nobody is censored before the horizon. The column code has the status, and lung is 2 after either event.</summary>
    private static string[] TableOf(int seed)
    {
        var random = new Random(seed);
        const string Header = "arm,age,days,status,code,lung,ended,cause,vital,cause_code,enrolled,left";
        return [Header, .. Enumerable.Range(0, RowsPerSite).Select(RowOf)];

        string RowOf(int row)
        {
            int[] times = [random.Next(Horizon + 5, 80), random.Next(1, 90), random.Next(1, 90)];
            int days = times.Min();
            int code = Array.IndexOf(times, days);
            string[] outcomes = ["censored,0,1,false,,alive,", "death,1,2,true,heart,dead,1", "relapse,2,2,true,tumour,alive,2"];
            var enrolled = new DateTime(2021, 1, 1, 23, 30, 0).AddDays(row);
            string arm = row % 2 == 0 ? "control" : "drug";
            return $"{arm},{random.Next(40, 80)},{days},{outcomes[code]},{enrolled:s}Z,{enrolled.AddDays(days):s}Z";
        }
    }

    private Task<TaskResult> AskAsync(string job) => Sites.AskAsync($"{job} | level=audited");

    private string RefusalOf(string job) =>
        Assert.ThrowsAny<FormatException>(() => JobFactory.Make(Sites.ValuesOf($"{job} | level=audited"))).Message;
}
