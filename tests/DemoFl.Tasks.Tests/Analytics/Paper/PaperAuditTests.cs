using DemoFl.Analytics.Tests.Studies;
using DemoFl.Learning;
using DemoFl.Reporting;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>
/// An analyst attacks each further method in a project with default terms. She knows the day on which one patient has left, and wants her
/// outcome, or she wants one site's hazard. Where an owner can be asked, the attack succeeds once the owner approves.
/// </summary>
[Slow]
public sealed class PaperAuditTests : InMemoryFolderTests
{
    private const int Day = PaperTable.PlantedDay;
    private const string Cox = "cox | formula=Surv(days, died) ~ arm + age";

    [Theory]
    [InlineData($"{Cox} + log(marker) + stage | imputations=3 | at=arm | times=365")]
    [InlineData($"{Cox} | competing=other")]
    [InlineData($"{Cox} + tt(arm) | periods=365")]
    [InlineData("survival | formula=Surv(entry, days, died) ~ arm")]
    [InlineData("survival | formula=Surv(days, died) ~ arm + strata(stage)")]
    [InlineData("regression | formula=other ~ arm + age | family=log-binomial")]
    [InlineData("regression | formula=visits ~ arm + age | family=negative-binomial")]
    public async Task Ask_AnOrdinaryQuestion_NeedsNoOwner(string question)
    {
        var result = await PaperTable.ProjectIn(Folder).AskAsync(question);

        Assert.Equal("approved", (string?)result.Details["level"]);
        Assert.DoesNotContain("unavailable", result.ToText(), StringComparison.Ordinal);
    }

    /// <summary>The events of two models differ by her outcome.</summary>
    [Theory]
    [InlineData($"{Cox} | competing=other", $"{Cox} + gap | competing=other")]
    [InlineData($"{Cox} + gap", $"{Cox} + gap | imputations=2")]
    [InlineData($"{Cox} + gap | imputations=2", $"{Cox} + gap")]
    [InlineData($"{Cox} | at=arm", $"{Cox} + gap | at=arm")]
    public Task Ask_WithAndWithoutOnePatient_WaitsForAnOwner(string first, string second) =>
        RequireOwnerAsync(first, second, (one, other) => (long)one.Details["events"]! != (long)other.Details["events"]!);

    /// <summary>Two fits are the same unless an event lies between their edges.</summary>
    [Fact]
    public Task Ask_PeriodsADayApart_WaitsForAnOwner() =>
        RequireOwnerAsync($"{Cox} + tt(arm) | periods={Day - 1}", $"{Cox} + tt(arm) | periods={Day}", (one, other) =>
            Math.Abs(one.Column("coefficients", "coefficient")[0] - other.Column("coefficients", "coefficient")[0]) > 1e-9
        );

    /// <summary>The fitted risks of the rows add up to their events, under this link too.</summary>
    [Theory]
    [InlineData("log-binomial")]
    [InlineData("quasipoisson")]
    public Task Ask_AFamilyWithAndWithoutOnePatient_WaitsForAnOwner(string family) =>
        RequireOwnerAsync(
            $"regression | formula=died ~ 1 | family={family}",
            $"regression | formula=died ~ 1 | family={family} | complete=gap",
            (one, other) => Math.Abs(EventsOf(one) - EventsOf(other)) > 0.5
        );

    /// <summary>An estimate on the day before and on her day would differ only if she has died.</summary>
    [Theory]
    [InlineData($"{Cox} | at=arm | times=", "risks", "risk")]
    [InlineData("survival | formula=Surv(entry, days, died) ~ 1 | times=", "times", "survival")]
    public async Task Ask_TwoTimesADayApart_GivesOnlyTheFirst(string question, string table, string column)
    {
        var project = PaperTable.ProjectIn(Folder);

        var before = await project.AskAsync($"{question}{Day - 1}");
        var after = await project.AskAsync($"{question}{Day}");

        Assert.DoesNotContain(double.NaN, before.Column(table, column));
        Assert.All(after.Column(table, column), value => Assert.Equal(double.NaN, value));
    }

    [Theory]
    [InlineData("survival | formula=Surv(days, died) ~ 1 | rmean=365")]
    [InlineData("cox | formula=Surv(days, died) ~ age | at=age = c(60, 60.001, 60.002)")]
    public Task Ask_WhatGivesExactTimesOrEachSitesRisk_WaitsForAnOwner(string question) =>
        Assert.ThrowsAsync<NoAnswerException>(() => PaperTable.ProjectIn(Folder).AskAsync(question));

    [Fact]
    public async Task Ask_CurvesWithDelayedEntry_CountNoFewEntries()
    {
        var result = await PaperTable.ProjectIn(Folder).AskAsync("survival | formula=Surv(entry, days, died) ~ 1");

        double[] atRisk = result.Column("survival", "at risk");
        double[] events = result.Column("survival", "events");
        double[] censored = result.Column("survival", "censored");
        int[] counted = [.. Enumerable.Range(0, atRisk.Length).Where(step => !double.IsNaN(atRisk[step]))];
        var entries = counted.Zip(counted.Skip(1), (from, to) =>
            atRisk[to] - atRisk[from] + censored[to] + events[(from + 1)..(to + 1)].Sum()
        );
        Assert.InRange(counted.Length, 4, atRisk.Length - 2);
        Assert.All(entries, count => Assert.True(count is 0 or >= 10, $"{count} rows have entered"));
    }

    /// <summary>At given covariates, survival is a mixture of one exponential for each site, whose sizes she knows.</summary>
    [Fact]
    public async Task Ask_RisksAtAsManyAgesAsSites_GiveEachSitesHazardOnlyWithTheOwners()
    {
        const string Model = "cox | formula=Surv(days, died) ~ age | times=365 | at=age = ";
        var project = PaperTable.ProjectIn(Folder);
        await project.AskAsync($"{Model}40");
        await Assert.ThrowsAsync<NoAnswerException>(() => project.AskAsync($"{Model}60"));

        project.Approves = request => request.Summary!.Worst.Text.StartsWith("A model gives risks", StringComparison.Ordinal);
        var result = await project.AskAsync($"{Model}c(40, 60, 80)");
        project.Approves = _ => false;
        await project.AskAsync($"{Model}70");

        // The sites' true hazards at 60 are 1, 2 and 3 times 365 / 1,400.
        Assert.Equal([0.26, 0.52, 0.78], HazardsIn(result), (truth, solved) => Math.Abs(truth - solved) < 0.1);
    }

    private static double EventsOf(TaskResult result) =>
        (long)result.Details["rows"]! * Math.Exp(result.Column("coefficients", "coefficient")[0]);

    /// <summary>Solves three risks for three hazards, by Newton's method.</summary>
    private static double[] HazardsIn(TaskResult result)
    {
        double slope = result.Column("coefficients", "coefficient")[0];
        double[] relative = [Math.Exp(-20 * slope), 1, Math.Exp(20 * slope)];
        var survival = 1 - CreateVector.Dense(result.Column("risks", "risk"));
        var hazards = CreateVector.Dense([0.1, 0.5, 1]);
        for (int step = 0; step < 50; step++)
        {
            var terms = CreateMatrix.Dense(3, 3, (age, site) => PaperTable.Sizes[site] * Math.Exp(-hazards[site] * relative[age]));
            terms /= PaperTable.Sizes.Sum();
            hazards += (CreateMatrix.DenseOfDiagonalArray(relative) * terms).Solve(terms.RowSums() - survival);
        }

        return [.. hazards];
    }

    /// <summary>The second question waits. With the owners' approval, the two answers tell whether she has died.</summary>
    private static async Task RequireOwnerAsync(string first, string second, Func<TaskResult, TaskResult, bool> hasDied)
    {
        foreach (bool outcome in new[] { true, false })
        {
            using var folder = TemporaryFolder.InMemory();
            var project = PaperTable.ProjectIn(folder, outcome);
            project.Approves = _ => true;
            var one = await project.AskAsync(first);
            var other = await project.AskAsync(second);

            Assert.Equal(outcome, hasDied(one, other));
            Assert.NotEmpty(project.Approved);
        }
    }
}
