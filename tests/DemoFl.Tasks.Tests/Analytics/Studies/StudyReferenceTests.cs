using System.Globalization;
using DemoFl.Diagnostics;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Federated answers equal those of R on the pooled rows.</summary>
public sealed class StudyReferenceTests : InMemoryFolderTests
{
    private static readonly Dictionary<string, string[]> Trials = Read("expected.txt"),
        Visits = Read("expected-visits.txt"),
        Mixed = Read("expected-mixed.txt");

    public static TheoryData<string> Questions => [.. Trials.Keys, .. Visits.Keys, .. Mixed.Keys];

    [Slow]
    [Theory]
    [MemberData(nameof(Questions))]
    public async Task Ask_AtAudited_EqualsR(string question)
    {
        bool ignoresPatients = !Trials.ContainsKey(question) && !question.Contains("patient", StringComparison.Ordinal);

        var result = await (Trials.ContainsKey(question) ? Trial.In(Folder) : Trial.VisitsIn(Folder)).AskAsync(
            $"{question} | level=audited | independent-rows={ignoresPatients}"
        );

        // lme4 is good to a thousandth of a standard error, the smallest of which is 0.05.
        Func<double, double> toleranceOf = Mixed.ContainsKey(question) ? _ => 5e-5 : value => 1e-6 * Math.Clamp(Math.Abs(value), 1e-3, 100);
        Assert.Equal(ignoresPatients, result.Diagnostics.Any(found => found.Code == "persons-repeat"));
        Assert.All(result.Diagnostics.WarningTexts(), warning =>
            Assert.Matches(@"are truncated at 2\.3|^The sites differ both in 'time' and 'visits'", warning)
        );
        Assert.All(Trials.Concat(Visits).Concat(Mixed).Single(pair => pair.Key == question).Value.Select(line => line.Split(" | ")), line =>
            Assert.Equal(
                line[2].Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture)),
                result.Column(line[0], line[1]),
                (expected, actual) => expected.Equals(actual) || Math.Abs(expected - actual) <= toleranceOf(expected)
            )
        );
    }

    [Theory]
    [InlineData("regression | formula=died ~ age + I(2 * age)", "'I(2 * age)' is collinear with")]
    [InlineData("regression | formula=died ~ I(1e9 + age) + marker + I(age / 3 - marker / 7)", "is collinear with")]
    [InlineData("regression | formula=died ~ age + I(died == 1 and arm == 'a')", "separates the outcome")]
    [InlineData("regression | formula=died ~ arm | where=arm == 'a'", "'arm' lacks two categories")]
    [InlineData("regression | formula=visits ~ arm | family=binomial", "values other than 0 and 1")]
    [InlineData("regression | formula=died ~ arm | weights=w - 2", "negative")]
    [InlineData("regression | formula=score ~ (age + w + time + visits)^3 | where=age < 40", "10 rows for each")]
    [InlineData("cox | formula=Surv(time - 5, died) ~ arm", "negative values")]
    [InlineData("cox | formula=Surv(time, died) ~ I(died == 1)", "separates the outcome")]
    [InlineData("survival | formula=Surv(time, died) ~ arm | hazard-ratio=true | step=5", "the step 5 misses some")]
    [InlineData(
        "survival | formula=Surv(time, died == 1 and arm == 'a') ~ arm | hazard-ratio=true | censoring=arm != 'a'",
        "'b' has no event"
    )]
    [InlineData("survival | formula=Surv(time, died) ~ arm | competing=age == 40", "too few events of 'age == 40'")]
    [InlineData("survival | formula=Surv(time, died) ~ arm | competing=w", "values other than 0 and 1")]
    [InlineData("survival | formula=Surv(time, died + 1) ~ arm", "values other than 0 and 1")]
    public async Task Ask_WithoutAValidEstimate_IsRefused(string question, string reason) =>
        Assert.Contains(reason, await Trial.In(Folder).RefusalAsync($"{question} | level=audited"), StringComparison.Ordinal);

    [Fact]
    public async Task Methods_TableOneWithPropensity_SayThatItsVariablesSelectTheRows()
    {
        var result = await Trial.In(Folder).AskAsync("table-one | by=arm | columns=age | propensity=arm ~ log(marker) | level=audited");
        Assert.Contains("Rows had to be complete in the variables of the propensity model", result.Methods);
    }

    [Theory]
    [InlineData("regression | formula=died ~ age^2", "inside I()")]
    [InlineData("regression | formula=died ~ age / 10", "inside I()")]
    [InlineData("regression | formula=died ~ I(scale(age)^2)", "a whole variable")]
    [InlineData("survival | formula=Surv(time, died) ~ 1 | times=-1", "none of them negative")]
    [InlineData("regression | formula=stage ~ age", "must be yes or no")]
    [InlineData("regression | formula=died ~ C(stage, Treatment('V'))", "has the categories")]
    [InlineData("regression | formula=died ~ age | columns=arm", "both set")]
    [InlineData("cox | formula=time ~ arm", "Surv(time, event)")]
    [InlineData("survival | formula=Surv(time, died) ~ age", "groups need categories")]
    [InlineData("survival | formula=Surv(time, died) ~ arm | weights=w", "does not apply")]
    [InlineData("survival | formula=Surv(time, died) ~ 1 | hazard-ratio=true", "name a grouping variable")]
    [InlineData("statistics | where=age > 50", "does not apply")]
    [InlineData("table-one | where=id == '7'", "the key column")]
    public async Task Create_AMalformedQuestion_SaysWhy(string question, string reason)
    {
        var error = await Assert.ThrowsAnyAsync<FormatException>(() => Trial.In(Folder).AskAsync($"{question} | level=audited"));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_CurveInAnotherUnitOfTime_IsTheSame()
    {
        var months = await Trial.In(Folder).AskAsync("survival | formula=Surv(time, died) ~ 1 | step=1 | level=audited");
        var years = await Trial.In(Folder).AskAsync("survival | formula=Surv(time / 12, died) ~ 1 | step=1/12 | level=audited");

        Assert.Equal(months.Column("survival", "survival"), years.Column("survival", "survival"));
    }

    [Fact]
    public async Task ToPage_MarkupInAName_StaysText()
    {
        var result = await Trial.In(Folder).AskAsync("cox | formula=Surv(time, died) ~ `<b>` | derive=`<b>` = age > 50 | level=audited");

        Assert.Contains("&lt;b&gt;", result.Figure, StringComparison.Ordinal);
        Assert.DoesNotContain("<b>", result.ToPage(), StringComparison.Ordinal);
    }

    internal static Dictionary<string, string[]> Read(string file) =>
        File.ReadAllText(Trial.PathOf(file))
            .ReplaceLineEndings("\n")
            .Trim()
            .Split("\n\n")
            .Select(block => block.Split('\n'))
            .ToDictionary(lines => lines[0], lines => lines[1..]);
}
