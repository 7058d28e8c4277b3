using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Studies;
using static DemoFl.Analytics.Tests.Truth.Population;
using static DemoFl.Analytics.Tests.Truth.TruthTests;

namespace DemoFl.Analytics.Tests.Truth;

/// <summary>Each warning about unlike sites has its own cause, and its remedy removes it.</summary>
[Slow]
public sealed class UnlikeSitesTests
{
    [Fact]
    public void Weights_SitesPrescribeByOtherRules_WarnUntilTheModelAdjusts()
    {
        Assert.Equal(["unbalanced-within-sites"], CodesOf(Question("cox", Deaths, BySeverity), Slopes));
        Assert.Empty(CodesOf(Question("cox", $"{Deaths} + severe", BySeverity), Slopes));
    }

    [Fact]
    public void TableOne_WeightsThatBalanceOnlyThePool_WarnUntilTheyHaveTheSite()
    {
        var table = Question("table-one", null, BySeverity) with { By = "treated", Columns = "severe" };

        Assert.Equal(["unbalanced-within-sites"], CodesOf(table, Prescribing));
        Assert.Empty(CodesOf(table with { Propensity = WeightsBySite }, Prescribing));
    }

    [Fact]
    public void Regression_SitesDifferInRisk_WarnsOnlyIfTheyDifferInATermToo()
    {
        Assert.Equal(["confounded-by-site"], CodesOf(Question("glm", "died ~ severe + treated"), Risks));
        Assert.Empty(CodesOf(Question("glm", "score ~ severe + treated"), FollowUp));
    }

    [Fact]
    public void Curve_ARiskySiteEndsEarly_WarnsOnlyOfLaterTimes()
    {
        Assert.Equal(["follow-up-differs"], CodesOf(Question("survival", Deaths), FollowUp));
        Assert.Empty(CodesOf(Question("survival", Deaths) with { Times = "25" }, FollowUp));
    }

    [Theory]
    [InlineData("cox", Deaths, BySeverity)]
    [InlineData("glm", "score ~ treated", WeightsBySite)]
    public void Weights_ASiteHasOneArm_ItDropsOutAndIsCounted(string task, string formula, string propensity)
    {
        var all = StudyEngine.Run(Question(task, formula, propensity), OneArm.Draw(1)).Result!;
        var others = StudyEngine.Run(Question(task, formula, propensity), OneArm.Draw(1)[..3]).Result!;

        Assert.Equal(others.Column("coefficients", "low")[^1], all.Column("coefficients", "low")[^1], 1e-9);
        Assert.Contains("Both arms occur at 3 of the 4 sites", all.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public void Advice_ForExternalControls_FitsTheKeysThatAreSet()
    {
        var ratio = StudyEngine.Run(Question("survival", Deaths, BySeverity) with { HazardRatio = true }, External.Draw(1)).Result!;
        var incidence = StudyEngine.Run(Question("survival", Deaths) with { Competing = "transplant" }, External.Draw(1)).Result!;

        Assert.DoesNotContain("For a test", ratio.ToText(), StringComparison.Ordinal);
        Assert.Contains(incidence.Diagnostics, found => found.Text.Contains("in place of competing", StringComparison.Ordinal));
    }

    private static string[] CodesOf(StudyQuestion question, Population sites) =>
        [.. StudyEngine.Run(question, sites.Draw(1)).Result!.Diagnostics.Select(found => found.Code)];
}
