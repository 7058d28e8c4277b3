using System.Globalization;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Privacy;
using DemoFl.Reporting;
using DemoFl.Rounds.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Orders, events and labels keep their meaning, and no row is lost without a word.</summary>
[Slow]
public sealed class StudyMeaningTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [
          {"name": "arm", "title": "Treatment", "type": "string",
           "categories": [{"value": "0", "label": "Placebo"}, {"value": "1", "label": "Drug <A>"}]},
          {"name": "grade", "type": "string", "categories": ["none", "slight", "marked", "worst"], "categoriesOrdered": true},
          {"name": "job", "type": "string", "categories": ["actor", "clerk", "cook", "nurse"]},
          {"name": "status", "type": "string", "categories": ["DECEASED", "LIVING"]},
          {"name": "code", "type": "string", "categories": ["x", "y"]},
          {"name": "years", "title": "Follow-up", "unit": "years", "type": "number"},
          {"name": "dose", "title": "Dose", "unit": "mg", "type": "number", "question": "Is 0 a dose?"},
          {"name": "claim", "type": "number"}]}
        """;

    /// <summary>
    /// Yearly visits for five years. Six rows have the worst grade, and six are actors. The first site has small claims but one.
    /// </summary>
    private Hospitals Sites =>
        field ??= new Hospitals(
            Folder,
            Schema,
            [.. Enumerable.Range(0, 3).Select(site => (string[])["arm,grade,job,status,code,years,dose,claim", .. RowsOf(site)])]
        );

    [Theory]
    [InlineData("columns=grade", "none", "slight", "marked + worst")]
    [InlineData("columns=job", "clerk", "nurse", "actor + cook")]
    public async Task TableOne_ARareCategory_JoinsItsNeighbourOrTheSmallest(string columns, params string[] expected) =>
        Assert.Equal(expected, Texts((await AskAsync($"table-one | {columns}")).Tables.Single(table => table.Name == "categories"), 1));

    [Theory]
    [InlineData("job", "job[T.nurse]", "job[T.actor + cook]")]
    [InlineData("relevel(job, ref = 'actor')", "job[T.clerk]", "job[T.nurse]")]
    [InlineData("relevel(job, ref = 'cook')", "job[T.clerk]", "job[T.nurse]")]
    [InlineData("relevel(grade, ref = 'worst')", "grade[T.none]", "grade[T.slight]")]
    [InlineData("relevel(grade, ref = 'slight')", "grade[T.none]", "grade[T.marked + worst]")]
    public async Task Regression_AMergedReference_IsTheCategoryThatHoldsIt(string term, params string[] expected) =>
        Assert.Equal(expected, Texts((await AskAsync($"regression | formula=years ~ {term}")).Tables[0], 0).Skip(1));

    [Fact]
    public async Task Survival_CensoredOnTheLastDay_WereAtRiskUpToIt()
    {
        var result = await AskAsync("survival | formula=Surv(years, status) ~ 1 | times=5");

        Assert.Equal(Share(row => row.Contains("LIVING", StringComparison.Ordinal)), result.Column("times", "survival")[0], 12);
        Assert.Contains("(event: status = DECEASED)", result.Title, StringComparison.Ordinal);
        Assert.Empty(result.Diagnostics.WarningTexts());
    }

    [Fact]
    public async Task Survival_AtStrict_HasTheSameNumbersAtRiskAndBracketsTheMedian()
    {
        // The events at an edge are counted with noise, which the logs' keys decide. About one count in 200 moves a number at risk.
        for (byte site = 0; site < Sites.Rows.Count; site++)
        {
            var log = DisclosureLogFile.Create() with { Key = [site, .. new byte[DisclosureLogFile.KeyBytes - 1]] };
            using var file = File.Create(Sites.SourceOf(site).Book);
            log.Write(file);
        }

        var strict = await Sites.AskAsync("survival | formula=Surv(years, status) ~ 1");
        var audited = await AskAsync("survival | formula=Surv(years, status) ~ 1");

        Assert.Equal([0, 1, 2, 3, 4], strict.Column("survival", "time"));
        Assert.Equal(audited.Column("survival", "at risk")[..5], strict.Column("survival", "at risk"));
        Assert.Equal(audited.Column("survival", "survival")[..5], strict.Column("survival", "survival"));
        Assert.Equal(
            [4, 3, 4, double.NaN],
            [Of(audited, "median"), Of(strict, "median from"), Of(strict, "median to"), Of(strict, "median")]
        );

        static double Of(TaskResult result, string column) => result.Column("groups", column)[0];
    }

    [Theory]
    [InlineData("regression | formula=years ~ dose", "Is 0 a dose?")]
    [InlineData("regression | formula=years ~ log(years - 1)", "undefined in 90 rows")]
    [InlineData("table-one | columns=cut(years, [1, 3, 4])", "undefined in 330 rows")]
    [InlineData("table-one | by=arm | columns=ifelse(arm == '1', 1, 0) > 0", "is infinite")]
    public async Task Ask_WithADoubt_Warns(string question, string warning) =>
        Assert.Contains(warning, Assert.Single((await AskAsync(question)).Diagnostics.WarningTexts()), StringComparison.Ordinal);

    [Theory]
    [InlineData("cox | formula=Surv(years, code) ~ arm", "code = y, only because")]
    [InlineData("survival | formula=Surv(years, status) ~ 1 | competing=code", "code = y, only because")]
    [InlineData("regression | formula=code ~ arm", "code = y, only because")]
    [InlineData("regression | formula=status ~ arm", "status = LIVING, only because")]
    [InlineData("validate | formula=status ~ arm", "status = LIVING, only because")]
    [InlineData("validate | score=years | score-type=points | outcome=code", "code = y, only because")]
    public async Task Ask_AnEventThatOnlyTheOrderChooses_IsRefused(string question, string cause) =>
        Assert.Contains(cause, (await Assert.ThrowsAnyAsync<FormatException>(() => AskAsync(question))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", false)]
    [InlineData(", \"question\": \"Is 'y' the event?\"", true)]
    public async Task Regression_OfTheTarget_TakesItsSecondCategoryAndWarnsWhileThatIsOpen(string question, bool warns)
    {
        var named = await AskAsync("regression | formula=code == 'y' ~ years");
        string ofTarget = Schema.Replace("""["x", "y"]""", $"""["x", "y"]{question}""", StringComparison.Ordinal);
        Folder.Write("schema.json", ofTarget.Insert(1, "\"target\": \"code\", "));

        var result = await AskAsync("regression | formula=code ~ years");

        Assert.Equal(named.Column("coefficients", "coefficient"), result.Column("coefficients", "coefficient"));
        Assert.Equal(warns, result.Diagnostics.Any(found => found.Is(StudyCodes.EventAssumed)));
    }

    [Fact]
    public async Task Regression_ARowThatDominatesOnlyItsSite_HasThePooledRobustError()
    {
        double[] claims =
        [
            .. Sites.Rows.SelectMany(rows => rows, (_, row) => double.Parse(row.Split(',')[^1], CultureInfo.InvariantCulture)),
        ];
        double mean = claims.Average();
        var result = await AskAsync("regression | formula=claim ~ 1 | robust=true");

        Assert.Equal(
            Math.Sqrt(claims.Sum(x => (x - mean) * (x - mean))) / claims.Length,
            result.Column("coefficients", "std. error")[0],
            9
        );
        Sites.Rows[0].Add("0,none,clerk,LIVING,x,5,0,1e6");
        Assert.Contains(
            "dominates",
            await Sites.RefusalAsync("regression | formula=claim ~ 1 | robust=true | level=audited"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("table-one | by=arm | columns=dose", "Table 1 by Treatment", "Placebo (n = 300)", "Dose (mg), mean (SD)")]
    [InlineData("cox | formula=Surv(years, status) ~ arm + dose", "Placebo", "reference", "Dose (mg)")]
    [InlineData("survival | formula=Surv(years, status) ~ arm", "Follow-up (years)", "Log-rank p", "Drug &lt;A&gt;")]
    public async Task ToPage_ALabelledSchema_ShowsItsLabels(string question, params string[] expected)
    {
        var result = await AskAsync(question);

        Assert.All(expected, text =>
            Assert.Contains(text, result.Figure is "" ? result.ToText() : result.Figure, StringComparison.Ordinal)
        );
    }

    private static IEnumerable<string> RowsOf(int site) =>
        Enumerable
            .Range(0, 200)
            .Select(i =>
            {
                string grade = i < 2 ? "worst" : ((string[])["none", "slight", "marked", "marked", "slight"])[i % 5];
                string job = i < 2 ? "actor" : ((string[])["clerk", "cook", "nurse", "nurse", "clerk"])[i % 5];
                var (status, years) = i < 150 ? ("DECEASED", 1 + (i / 30)) : ("LIVING", 5);
                int claim = (site, i) switch
                {
                    (> 0, _) => (i % 2 * 400) - 200,
                    (_, 0) => 1_000,
                    _ => i % 3,
                };
                return $"{i % 2},{grade},{job},{status},{"xy"[i / 3 % 2]},{years},{i % 7},{claim}";
            });

    private static IEnumerable<string?> Texts(ResultTable table, int column) => table.Rows.Select(row => (string?)row[column]);

    private double Share(Func<string, bool> holds) => Sites.Rows.SelectMany(rows => rows).Average(row => holds(row) ? 1.0 : 0);

    private Task<TaskResult> AskAsync(string question) => Sites.AskAsync($"{question} | level=audited");
}
