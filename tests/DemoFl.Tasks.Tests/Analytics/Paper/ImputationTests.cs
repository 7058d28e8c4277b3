using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Audit;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Diagnostics;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>Imputation with every kind of model, across questions and restarts, and with input that allows none.</summary>
[Slow]
public sealed class ImputationTests : InMemoryFolderTests
{
    private const string Keys = "imputations=3 | level=audited";
    private const string Cox = "cox | formula=Surv(days, died) ~ arm + log(marker) + stage";

    [Theory]
    [InlineData("regression | formula=died ~ arm + log(marker) + stage")]
    [InlineData("regression | formula=visits ~ arm + stage + strata(site) | family=negative-binomial")]
    [InlineData("regression | formula=age ~ arm + sqrt(marker) + (1|gap) | complete=gap")]
    [InlineData("regression | formula=died ~ ifelse(left > 0, log(left), 0) | derive=left = floor(marker / 10)")]
    [InlineData("regression | formula=died ~ arm | propensity=arm ~ age + log(marker)")]
    [InlineData($"{Cox} | at=arm | times=365")]
    [InlineData("cox | formula=Surv(entry, days, died) ~ tt(arm) + cut(marker, c(-Inf, 20, Inf)) | periods=365")]
    public async Task Ask_AnyModel_UsesAllRowsAndPoolsItsFits(string question)
    {
        var result = await PaperTable.SitesIn(Folder).AskAsync($"{question} | {Keys}");

        Assert.InRange((long)result.Details["rows"]!, PaperTable.Sizes.Sum() - 1, PaperTable.Sizes.Sum());
        Assert.All(result.Column("missing-information", "fraction"), fraction => Assert.InRange(fraction, 1e-4, 0.9));
        Assert.All(result.Column("imputed", "imputed"), count => Assert.InRange(count, 110, 180));
        Assert.DoesNotContain(result.Diagnostics, found => found.Code == "categories-merged");
        Assert.Contains("The fits were pooled by Rubin's rules", result.Methods);
    }

    [Fact]
    public async Task Ask_WithoutMissingValues_EqualsThePlainFit()
    {
        const string Complete = "cox | formula=Surv(days, died) ~ arm + age | at=arm | times=365";
        var sites = PaperTable.SitesIn(Folder);

        var plain = await sites.AskAsync($"{Complete} | level=audited");
        var imputed = await sites.AskAsync($"{Complete} | {Keys}");

        Assert.Equal(plain.Column("coefficients", "std. error"), imputed.Column("coefficients", "std. error"), AreClose);
        Assert.Equal(plain.Column("risk-differences", "std. error"), imputed.Column("risk-differences", "std. error"), AreClose);
    }

    [Fact]
    public async Task Ask_TheSameQuestionAgain_HasTheSameImputations()
    {
        var sites = PaperTable.SitesIn(Folder);

        var first = await sites.AskAsync($"{Cox} | {Keys}");
        var again = await sites.AskAsync($"{Cox} | {Keys}");

        Assert.Equal(first.Column("coefficients", "coefficient"), again.Column("coefficients", "coefficient"));
    }

    /// <summary>With three imputations, the interval of t is wider than that of the normal distribution.</summary>
    [Fact]
    public async Task Ask_RisksOfAnImputedColumn_HaveTheIntervalsOfT()
    {
        var result = await PaperTable.SitesIn(Folder).AskAsync($"{Cox} | at=marker = c(10, 60) | times=365 | {Keys}");

        double margin = result.Column("risk-differences", "high")[0] - result.Column("risk-differences", "difference")[0];
        Assert.InRange(margin / result.Column("risk-differences", "std. error")[0], 1.965, 4.31);
    }

    /// <summary>Release 9 stored the same state for a question without imputations.</summary>
    [Fact]
    public async Task Resume_AQuestionOfRelease9_ContinuesUnlessItImputes()
    {
        const string Plain = $"{Cox} | level=audited";
        var sites = PaperTable.SitesIn(Folder);
        sites.KeepsBooks = false;
        string expected = (await sites.AskAsync(Plain)).ToText();
        var stored = StudyState.In(sites.Seen[^1].State.Content) with { Revision = 6 };
        var imputing = stored with { Question = stored.Question with { Imputations = 3 } };

        Assert.Equal(expected, (await sites.AskAsync(Plain, stored: stored.ToState())).ToText());
        var error = Assert.Throws<InvalidDataException>(() => StudyState.In(imputing.ToState().Content));
        Assert.Contains("job retry", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_AfterARestartInTheChain_GivesTheSameResult()
    {
        var sites = PaperTable.SitesIn(Folder);
        sites.KeepsBooks = false;
        var whole = await sites.AskAsync($"{Cox} | {Keys}");

        var resumed = await sites.AskAsync($"{Cox} | {Keys}", stored: sites.Seen[sites.Seen.Count / 2].State);

        Assert.Equal(whole.Column("coefficients", "coefficient"), resumed.Column("coefficients", "coefficient"));
    }

    [Fact]
    public async Task Ask_AColumnThatOneSiteLacks_ImputesItThere()
    {
        var sites = PaperTable.SitesIn(Folder);
        BlankMarker(sites, 1);
        var result = await sites.AskAsync($"{Cox} | {Keys}");
        Assert.Equal([2, 3], result.Column("imputed", "sites with values"));
        Assert.Equal(PaperTable.Sizes.Sum(), (long)result.Details["rows"]!);
        Assert.Empty(result.Diagnostics.WarningTexts());
    }

    [Fact]
    public async Task Ask_AColumnThatOnlyOneSiteHas_IsRefusedBeforeItsMoments()
    {
        var sites = PaperTable.SitesIn(Folder);
        BlankMarker(sites, 1);
        BlankMarker(sites, 2);

        Assert.Contains("fewer than two sites have values", await sites.RefusalAsync($"{Cox} | {Keys}"), StringComparison.Ordinal);

        var stored = StudyState.In(sites.Seen[^1].State.Content).Sums.SelectMany(sum => sum);
        Assert.All(stored, value => Assert.True(double.IsInteger(value), $"{value} is no count"));
    }

    [Fact]
    public async Task Ask_InAProjectAColumnThatOneSiteLacks_AsksEachOwnerOnceForThoseImputations()
    {
        var sites = PaperTable.SitesIn(Folder);
        BlankMarker(sites, 1);
        var project = new ProjectSites(Folder, sites, Risk.Low, $"schema={Folder["schema.json"]}") { Approves = _ => true };

        await project.AskAsync("regression | formula=died ~ arm + log(marker) | imputations=2");
        await project.AskAsync("regression | formula=died ~ log(marker) | impute=arm | imputations=2");

        Assert.Equal([1, 0, 2], project.Approved.Select(approved => approved.Site));
        Assert.DoesNotContain("probably fail", project.Approved[0].Request.Summary!.Also, StringComparison.Ordinal);

        await project.AskAsync("regression | formula=died ~ arm + log(marker) | imputations=2 | where=age > 55");
        Assert.Equal(6, project.Approved.Count);
    }

    [Theory]
    [InlineData("coalesce(marker, 0)")]
    [InlineData("addNA(stage)")]
    [InlineData("filled | derive=filled = ifelse(is.na(marker), 0, marker)")]
    public async Task Ask_ATermThatSaysWhatABlankMeans_KeepsThatMeaning(string term)
    {
        var sites = PaperTable.SitesIn(Folder);

        var plain = await sites.AskAsync($"regression | formula=died ~ arm + {term} | level=audited");
        var imputed = await sites.AskAsync($"regression | formula=died ~ arm + {term} | {Keys}");

        Assert.Equal(plain.Column("coefficients", "coefficient"), imputed.Column("coefficients", "coefficient"), AreClose);
    }

    [Theory]
    [InlineData($"cox | formula=Surv(days, died) ~ cut(marker, c(5, 20, Inf)) | {Keys}", "undefined in some rows that have its columns")]
    [InlineData($"cox | formula=Surv(days, died) ~ marker | impute=log(visits) | {Keys}", "undefined in some rows")]
    [InlineData($"cox | formula=Surv(days, died) ~ log(gap) | {Keys}", "add a constant")]
    [InlineData($"{Cox} | competing=other | {Keys}", "complete cases")]
    [InlineData($"{Cox} | weights=age | {Keys}", "complete cases")]
    [InlineData($"{Cox} + cluster(age) | {Keys}", "complete cases")]
    [InlineData($"regression | formula=died ~ marker + strata(arm) + cluster(age) | {Keys}", "complete cases")]
    [InlineData(
        $"cox | formula=Surv(days, died) ~ marker | impute=age, entry, visits, arm, gap | where=age > 75 | {Keys}",
        "too few for a model"
    )]
    [InlineData($"{Cox} + is.na(marker) | {Keys}", "name it in complete")]
    [InlineData($"{Cox} | impute=age | level=audited", "impute needs imputations")]
    [InlineData($"{Cox} | imputations=1 | level=audited", "from 2 to 100")]
    [InlineData($"{Cox} | imputations=5", "a project, a plan, or level audited")]
    [InlineData($"{Cox} | ph-test=log | {Keys}", "without them")]
    public async Task Ask_WhatCannotBeImputed_SaysWhy(string question, string reason)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => PaperTable.SitesIn(Folder).AskAsync(question));

        Assert.True(error is FormatException or NoAnswerException, $"{error}");
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static void BlankMarker(Hospitals sites, int site)
    {
        sites.Rows[site] = sites.Rows[site].ConvertAll(WithoutMarker);

        static string WithoutMarker(string line) => string.Join(',', line.Split(',').Select((cell, column) => column == 6 ? "" : cell));
    }

    private static bool AreClose(double one, double other) => Math.Abs(one - other) < 1e-10;
}
