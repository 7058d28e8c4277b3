using DemoFl.Jobs;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A plan that exposes a person is not rated low, and an ordinary one is not rated high.</summary>
public sealed class PlanRatingTests : InMemoryFolderTests
{
    private const string Head = "sites: [north, east, south, west]\nquestions:\n  all: {task: regression, formula: y ~ sex}\n  other: ";

    private PlannedSites Sites => field ??= new(Folder);

    [Theory]
    [InlineData("table-one, columns: [x], derive: x = sex == 'f' or (age == 50.005 and y > 40)", "High")]
    [InlineData("regression, formula: y ~ sex, where: age != 50.005 or y > 40", "High")]
    [InlineData("regression, formula: y ~ sex + offset(9 * (age == 50.005))", "High")]
    [InlineData("regression, formula: y ~ sex + log(abs(age - 50.005))", "High")]
    [InlineData("regression, formula: y ~ age + I(age + floor(age / 99))", "High")]
    [InlineData("regression, formula: y ~ sex, where: \"age not in [50.005, 99]\"", "High")]
    [InlineData("regression, formula: y ~ sex + offset(exp(age - 95))", "Medium")]
    [InlineData("table-one, columns: [y], where: \"age in [50.005, 99]\"", "Medium")]
    [InlineData("survival, formula: \"Surv(age, y > 40) ~ job\"", "Medium")]
    [InlineData("regression, formula: \"y ~ ifelse(age > 90, 90, age)\"", "Medium")]
    [InlineData("regression, formula: y ~ sex + log(age), where: age > 40 and job != 'clerk'", "Low")]
    [InlineData("validate, score: log(age), score-type: link, outcome: y", "Medium")]
    [InlineData("validate, score: age, score-type: link, outcome: y", "Low")]
    public void Request_Expression_IsRatedByThePersonsThatItSetsApart(string question, string risk)
    {
        Sites.Hospitals.Rows[0].AddRange("50.005,,cook,m,50", "99,,cook,f,50");

        Assert.Equal(risk, $"{WorstOf(question).Risk}");
    }

    [Theory]
    [InlineData("regression, formula: y ~ sex, where: age >= 18 and y > 0", "Medium")]
    [InlineData("table-one, by: sex, columns: [ratio], derive: ratio = y / age^2", "Medium")]
    [InlineData("regression, formula: y ~ sex, where: age >= 18 or y > 60", "High")]
    public void Request_OneMissingValue_IsHighOnlyIfAConditionCanPickIt(string question, string risk)
    {
        Sites.Hospitals.Rows[0].Add(",,cook,f,50");

        Assert.Equal(risk, $"{WorstOf(question).Risk}");
    }

    [Fact]
    public void Request_OnlyPersonOfACategoryInABroadSubgroup_IsMedium()
    {
        Sites.Hospitals.Rows[0].AddRange("30,,mayor,f,50", "31,,mayor,m,40", "70,,mayor,f,30");

        var worst = WorstOf("regression, formula: y ~ job, where: age >= 60");

        Assert.Equal(Risk.Medium, worst.Risk);
        Assert.Contains("one person", worst.Text, StringComparison.Ordinal);
    }

    [Slow]
    [Fact]
    public async Task Request_AnsweredPlanOnAGrownTable_NamesTheNewPerson()
    {
        const string Young = "regression, formula: y ~ sex, where: age < 90";
        Sites.Decide(PlanWith(Young));
        await Sites.RunAsync(PlanWith(Young));
        Sites.Hospitals.Rows[0].AddRange([.. Sites.Hospitals.Rows[1], "99,,cook,f,50"]);

        Assert.Contains("singles out one person", WorstOf(Young).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Request_UnstratifiedHazardRatio_SaysThatACurveCanBeTheSitesOwn() =>
        Assert.Contains(
            "If only your site has a group",
            WorstOf("survival, formula: \"Surv(y, sex == 'm') ~ job\", hazard-ratio: true").Text,
            StringComparison.Ordinal
        );

    [Fact]
    public void Check_KnotInAColumnWithoutBounds_IsNoFlaw() =>
        Assert.Empty(JobFactory.Make(Sites.ValuesOf(PlanWith("regression, formula: y ~ load + abs(load - 5000)"))).Description.Diagnostics);

    private static string PlanWith(string question) => $"{Head}{{task: {question}}}";

    private RequestFinding WorstOf(string question) => Sites.Request(PlanWith(question), 0).Summary!.Worst;
}
