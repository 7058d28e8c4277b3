using DemoFl.Analytics.Tests.Studies;
using DemoFl.Learning;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>Questions that the further methods cannot answer end with their cause and a way out.</summary>
[Slow]
public sealed class PaperRefusalTests : InMemoryFolderTests
{
    private const string Cox = "cox | formula=Surv(days, died) ~ arm + age";
    private const string Curves = "survival | formula=Surv(days, died) ~ arm";

    [Theory]
    [InlineData("regression | formula=I(age > 50) ~ days + age | family=log-binomial", "set family to poisson, and robust")]
    [InlineData("regression | formula=age ~ arm | family=negative-binomial | where=age > 70", "set family to poisson")]
    [InlineData("regression | formula=visits ~ arm + (1|gap) | family=quasipoisson", "takes no random intercept")]
    [InlineData("regression | formula=died ~ tt(arm)", "needs the task cox")]
    [InlineData("validate | formula=visits ~ age | family=quasipoisson", "takes the family poisson")]
    [InlineData($"{Cox} | at=age", "give its values")]
    [InlineData($"{Cox} | at=stage", "the columns of the formula's terms")]
    [InlineData($"{Cox} | at=arm = 'c'", "has the categories")]
    [InlineData($"{Cox} | at=age = 50; age = 60", "names a column twice")]
    [InlineData($"{Cox} + stage | at=stage", "a category without rows")]
    [InlineData($"{Cox} | times=365", "set at")]
    [InlineData($"{Cox} | periods=365", "needs a term such as tt(arm)")]
    [InlineData($"{Cox} + tt(arm)", "set periods")]
    [InlineData($"{Cox} + tt(arm) | periods=365,366", "has too few events")]
    [InlineData($"{Cox} + tt(arm) | periods=365 | at=arm", "leave at out")]
    [InlineData("cox | formula=Surv(entry, days, died) ~ arm | competing=other", "takes no delayed entry")]
    [InlineData("survival | formula=Surv(entry, days, died) ~ arm | exact-curves=true", "always pooled")]
    [InlineData("survival | formula=Surv(age * 30, age * 30 + days, died) ~ arm", "start later")]
    [InlineData("survival | formula=Surv(days, died) ~ strata(arm)", "a grouping variable")]
    [InlineData($"{Curves} | rmean=365 | competing=other", "both set")]
    [InlineData($"{Curves} | rmean=365 | step=30", "rmean needs a grid")]
    public async Task Ask_WithoutAnAnswer_SaysWhy(string question, string reason)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => PaperTable.SitesIn(Folder).AskAsync($"{question} | level=audited"));

        Assert.True(error is FormatException or NoAnswerException, $"{error}");
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Cox} | at=arm")]
    [InlineData($"{Cox} | competing=other")]
    [InlineData($"{Cox} + tt(arm) | periods=365")]
    [InlineData($"{Curves} | rmean=365")]
    [InlineData($"{Curves} + strata(stage)")]
    [InlineData("survival | formula=Surv(entry, days, died) ~ arm")]
    public async Task Ask_AtLevelStrict_NamesTheOtherLevels(string question)
    {
        var error = await Assert.ThrowsAnyAsync<FormatException>(() => PaperTable.SitesIn(Folder).AskAsync(question));

        Assert.Contains("a project, a plan, or level audited", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_AFineGrayModel_IsRefused()
    {
        var sites = PaperTable.SitesIn(Folder);
        var fit = await sites.AskAsync($"{Cox} | competing=other | level=audited");
        string file = Folder.Write("model.json", fit.Model);

        var error = await Assert.ThrowsAnyAsync<FormatException>(() => sites.AskAsync($"validate | fitted={file} | level=audited"));

        Assert.Contains("takes no Fine-Gray model", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_RisksBeyondOneSitesFollowUp_AreNotExtrapolated()
    {
        var sites = PaperTable.SitesIn(Folder);
        sites.Rows[1].RemoveAll(line => int.Parse(line.Split(',')[0], null) > 500);

        var result = await sites.AskAsync($"{Cox} | at=arm | times=365,730 | level=audited");

        Assert.Equal([false, true, false, true], result.Column("risks", "risk").Select(double.IsNaN));
        Assert.Contains("after the curve's end", result.ToText(), StringComparison.Ordinal);
    }
}
