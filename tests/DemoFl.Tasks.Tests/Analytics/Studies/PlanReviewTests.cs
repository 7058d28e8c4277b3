using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Learning;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>What is found out about a plan before any owner has approved it.</summary>
[Slow]
public sealed class PlanReviewTests : InMemoryFolderTests
{
    private const string Head = "sites: [north, east, south, west]\nquestions:\n  all: {task: regression, formula: y ~ sex}\n  other: ";
    private const string Young = Head + "{task: regression, formula: y ~ sex, where: age < 90}";

    private PlannedSites Sites => field ??= new(Folder);

    [Theory]
    [InlineData("y ~ age + sex", "sex == 'f' and age > 30", "leave 'sex' only one value")]
    [InlineData("y ~ age", "job == 'cook' and job == 'nurse'", "no value of 'job'")]
    [InlineData("y ~ age", "age > 60 and age <= 60", "no value of 'age'")]
    [InlineData("y ~ age", "age > 120", "no value of 'age'")]
    [InlineData("y ~ age", "age > 30 and age < 60", null)]
    [InlineData("y ~ age + I(age / 10 - 5)", "none", "follows from the terms before it")]
    [InlineData("y ~ age + sex", "sex == 'f' or age > 30", null)]
    [InlineData("y ~ sex", "sex == 'f' or not missing(age)", null)]
    [InlineData("y ~ age + I(age^2) + log(age) + job", "job != 'cook'", null)]
    public async Task Check_WithoutRows_ObjectsOnlyToQuestionsThatFail(string formula, string where, string? flaw)
    {
        string plan = $"{Head}{{task: regression, formula: \"{formula}\", where: \"{where}\"}}";

        var described = JobFactory.Make(Sites.ValuesOf(plan)).Description;
        var alone = JobFactory.Make(Sites.ValuesOf(plan.Replace("all: ", "# ", StringComparison.Ordinal))).Description;

        Assert.Contains(flaw ?? "accepted", described.Diagnostics.WarningTexts().SingleOrDefault("accepted"), StringComparison.Ordinal);
        Assert.Null(described.Objection);
        Assert.Equal(flaw is not null, alone.Objection is not null);
        Assert.Equal(flaw is not null, await FailsAsync(plan));
    }

    /// <summary>The second filter keeps too few rows at one site, but enough at four.</summary>
    [Theory]
    [InlineData("age > 79.8", true)]
    [InlineData("age > 75", false)]
    public async Task Request_SmallCounts_ForeseesTheFailure(string where, bool fails)
    {
        string plan = $"{Head}{{task: regression, formula: y ~ age, where: {where}}}";

        Assert.Equal(fails, Sites.Request(plan, 0).Summary!.Also.Contains("1 question will probably fail", StringComparison.Ordinal));
        Assert.Empty(Sites.Hospitals.QuestionsAt(0));
        Assert.Equal(fails, await FailsAsync(plan));
    }

    [Theory]
    [InlineData("formula: y ~ sex + age", "Medium")]
    [InlineData("formula: y ~ sex, where: not missing(age)", "High")]
    [InlineData("formula: y ~ sex + age, where: job != 'mayor'", "High")]
    public void Request_PersonWhoLacksAValue_RanksHigherIfAConditionSelectsThem(string keys, string risk)
    {
        Sites.Hospitals.Rows[0].Add(",,mayor,f,50");

        Assert.Equal(risk, $"{Sites.Request($"{Head}{{task: regression, {keys}}}", 0).Summary!.Worst.Risk}");
    }

    [Theory]
    [InlineData("'all' and 'other' together reveal y and sex of 1 of your rows.", true)]
    [InlineData("'all' and 'other' together reveal sex of 1 of your rows.", false)]
    public void Request_ApprovedInRelease4_CoversOnlyWhatItListed(string sentence, bool holds)
    {
        Sites.Hospitals.Rows[0].Add("99,,cook,f,50");
        var approvals = Sites.Hospitals.SourceOf(0).Approvals;
        var stored = Sites.Request(Young, 0) with { Summary = null, Purpose = null, Disclosures = [sentence] };
        approvals.RemoveAll();
        approvals.Submit(stored);
        approvals.Decide(stored, RequestState.Approved);

        Assert.Equal(holds ? RequestState.Approved : RequestState.Pending, Sites.StateOf(Young, 0));
    }

    [Fact]
    public async Task Run_RevokedWithinAQuestion_WithholdsItsNextRound()
    {
        Sites.Decide(Young);
        Sites.Tamper = state =>
        {
            if (state is { Sums: [_, _] })
            {
                Sites.Hospitals.SourceOf(0).Approvals.RevokeAll();
            }

            return state;
        };

        await Assert.ThrowsAsync<NoAnswerException>(() => Sites.RunAsync(Young));
    }

    private async Task<bool> FailsAsync(string plan)
    {
        Sites.Decide(plan);
        return (await Sites.RunAsync(plan)).Details["questions"]!["other"]!["failure"] is not null;
    }
}
