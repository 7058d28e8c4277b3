using System.Text.RegularExpressions;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Truth;
using DemoFl.Jobs;
using static DemoFl.Analytics.Tests.Truth.Population;
using static DemoFl.Analytics.Tests.Truth.TruthTests;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Propensity weights fit the comparison and the estimand. <see cref="StudyReferenceTests"/> has R's numbers.</summary>
[Slow]
public sealed partial class WeightedComparisonTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [{"name": "frail", "type": "boolean"},
          {"name": "therapy", "type": "string", "categories": ["drip", "surgery", "tablet"]},
          {"name": "code", "type": "integer", "constraints": {"minimum": 0, "maximum": 2}}, {"name": "dose", "type": "number"},
          {"name": "route", "type": "string", "categories": ["vein", "other"]}, {"name": "score", "type": "number"}]}
        """;

    private const string Merges = "merges groups";
    private const string Unrelated = "does not compare";

    private static readonly string[] Therapies = ["drip", "surgery", "tablet"];

    /// <summary>No therapy has an effect. The frail score 10 more, and get drip rather than surgery.</summary>
    private Hospitals Sites => field ??= new(Folder, Schema, [Lines(), Lines(), Lines()]) { KeepsBooks = false };

    [Theory]
    [InlineData("therapy", "therapy", "has 3")]
    [InlineData("therapy", "therapy == 'tablet'", Merges)]
    [InlineData("relevel(therapy, ref = 'surgery')", "therapy != 'tablet'", Merges)]
    [InlineData("therapy | derive=oral = therapy == 'tablet'", "oral", Merges)]
    [InlineData("factor(code)", "code == 2", Merges)]
    [InlineData("cut(dose, [-inf, 1, 3, inf])", "dose > 3", Merges)]
    public async Task Ask_ThreeArms_IsRefusedAndTheAdviceFindsNoEffect(string compared, string treatment, string cause)
    {
        string question = $"regression | level=audited | formula=score ~ {compared}";
        string refusal = RefusalOf($"{question} | propensity={treatment} ~ frail");
        Assert.Contains(cause, refusal, StringComparison.Ordinal);

        var advice = AdviceOnPairs().Match(refusal).Groups;
        var result = await Sites.AskAsync($"{question} | where={advice["where"]} | propensity={advice["treatment"]} ~ frail");

        Assert.Equal(0, Assert.Single(result.Column("coefficients", "coefficient")[1..]), 1e-6);
        Assert.Empty(result.Diagnostics);
    }

    [Theory]
    [InlineData("therapy != 'drip'", "therapy")]
    [InlineData("therapy %in% c('drip', 'tablet')", "therapy")]
    [InlineData("code < 3 and therapy != 'tablet'", "therapy")]
    [InlineData("therapy != 'drip'", "therapy == 'drip'")]
    public async Task Ask_TheFilterKeepsTwoOfThreeArms_TheAdviceKeepsItAndFindsNoEffect(string filter, string treatment)
    {
        string question = $"regression | level=audited | formula=score ~ therapy | where={filter}";
        string refusal = RefusalOf($"{question} | propensity={treatment} ~ frail");
        Assert.DoesNotContain("to where", refusal, StringComparison.Ordinal);

        string advised = refusal.Split("write the treatment as ")[1].TrimEnd('.');
        var result = await Sites.AskAsync($"{question} | propensity={advised} ~ frail");

        Assert.Equal(0, Assert.Single(result.Column("coefficients", "coefficient")[1..]), 1e-6);
        Assert.Empty(result.Diagnostics);
    }

    [Theory]
    [InlineData("regression | formula=score ~ dose", "dose > 1", Merges)]
    [InlineData("regression | formula=score ~ I(dose > 1)", "dose > 3", Merges)]
    [InlineData("regression | formula=score ~ I(code == 0) + I(code == 2)", "code == 2", Merges)]
    [InlineData("regression | formula=score ~ therapy | where=therapy != 'drip' or frail", "therapy == 'tablet'", Merges)]
    [InlineData("regression | formula=score ~ I(log(dose) > 1)", "log(dose) > 0.5", Unrelated)]
    [InlineData("regression | formula=score ~ therapy", "route", Unrelated)]
    [InlineData("cox | formula=Surv(score, frail) ~ therapy", "therapy == 'tablet'", Merges)]
    [InlineData("survival | formula=Surv(score, frail) ~ therapy", "therapy == 'tablet'", Merges)]
    [InlineData("survival | formula=Surv(score, frail) ~ 1", "route", Unrelated)]
    [InlineData("table-one | by=therapy", "therapy == 'tablet'", Merges)]
    [InlineData("table-one | by=route", "dose > 3", Unrelated)]
    public void Create_WeightsOfOtherGroups_IsRefused(string question, string treatment, string cause) =>
        Assert.Contains(cause, RefusalOf($"{question} | level=audited | propensity={treatment} ~ frail"), StringComparison.Ordinal);

    /// <summary>The first two follow the advice to write the same treatment in both keys.</summary>
    [Theory]
    [InlineData("I(dose > 1)", "dose > 1")]
    [InlineData("route", "route")]
    [InlineData("route", "route == 'vein' ~ frail | estimand=att")]
    [InlineData("frail + route", "route != 'other'")]
    [InlineData("cut(dose, [-inf, 1, inf])", "dose <= 1")]
    [InlineData("therapy | derive=eligible = therapy != 'tablet' and score > -1 | where=eligible", "therapy == 'drip'")]
    public async Task Ask_TheSameGroupsInAnySpelling_FindsNoEffect(string compared, string treatment)
    {
        string propensity = treatment.Contains('~', StringComparison.Ordinal) ? treatment : $"{treatment} ~ frail";

        var result = await Sites.AskAsync($"regression | level=audited | formula=score ~ {compared} | propensity={propensity}");

        Assert.Equal(0, result.Column("coefficients", "coefficient")[^1], 1e-6);
    }

    [Theory]
    [InlineData("formula=score ~ route | propensity=route ~ frail", "route == \"vein\" or route == \"other\"")]
    [InlineData("formula=score ~ route", "set propensity")]
    [InlineData("columns=route", "Set formula")]
    public void Create_EffectInTheTreatedWithoutATreatment_IsRefused(string keys, string advice) =>
        Assert.Contains(advice, RefusalOf($"regression | level=audited | estimand=att | {keys}"), StringComparison.Ordinal);

    [Fact]
    public void Create_APlanWithWeightsOfOtherGroups_NamesTheQuestion()
    {
        const string Plan = "questions: {jobs: {task: table-one, by: job, propensity: \"job == 'cook' ~ age\"}}";

        Assert.Matches(
            $"question 'jobs'.*{Merges}",
            Assert.ThrowsAny<FormatException>(() => new PlannedSites(Folder).PlanOf(Plan)).Message
        );
    }

    [Theory]
    [InlineData("ate", "average treatment effect (ATE)", 50)]
    [InlineData("att", "average treatment effect in the treated (ATT)", 80)]
    public async Task TableOne_EitherEstimand_IsNamedAndBalancesTowardsItsPopulation(string estimand, string words, double frailPercent)
    {
        var result = await Sites.AskAsync(
            $"table-one | level=audited | by=route | columns=frail | propensity=route == 'vein' ~ frail | estimand={estimand}"
        );

        Assert.All(result.Column("balance", "percent")[2..], percent => Assert.Equal(frailPercent, percent, 1e-6));
        Assert.Equal(estimand, (string?)result.Details["estimand"]);
        Assert.All([result.Subheading, result.Notes[0], string.Concat(result.Methods)], text => Assert.Contains(words, text));
    }

    [Fact]
    public void EffectInTheTreated_ASiteOfControlsInAStratifiedModel_IsLeftOut()
    {
        var question = Question("cox", $"{Deaths} + severe", BySeverity) with { Estimand = Propensity.Att };

        var all = StudyEngine.Run(question, OneArm.Draw(1));

        var others = StudyEngine.Run(question, OneArm.Draw(1)[..3]);
        Assert.Equal(others.Study.Counts.Rows, all.Study.Counts.Rows);
        Assert.Equal(others.Result!.Column("coefficients", "low"), all.Result!.Column("coefficients", "low"), (a, b) =>
            Math.Abs(a - b) < 1e-9
        );
    }

    [Fact]
    public void EffectInTheTreated_CoxWithExternalControls_AdvisesCurvesThatFindTheEffect()
    {
        var question = Question("cox", Deaths, BySeverity) with { Estimand = Propensity.Att };
        Assert.Contains("survival with hazard-ratio", StudyEngine.Run(question, External.Draw(1)).Refusal, StringComparison.Ordinal);

        var result = StudyEngine.Run(question with { Task = "survival", HazardRatio = true }, External.Draw(1)).Result!;

        double truth = new Population(External.Effect, External.Sites[0]).MarginalLogRatio(withinSites: false);
        Assert.InRange(truth, result.Column("coefficients", "low")[0], result.Column("coefficients", "high")[0]);
        Assert.Empty(result.Diagnostics);
    }

    /// <summary>Most treated patients are severe. So are only three controls, who therefore carry nearly all the weight.</summary>
    [Fact]
    public void EffectInTheTreated_FewControlsCarryTheWeight_IsRefusedUntilItIsBounded()
    {
        double[][][] sites = Alike.Draw(1);
        var arms = sites.SelectMany(rows => rows).ToLookup(row => row[1]);
        arms[0].Index().ToList().ForEach(row => row.Item[0] = row.Index < 3 ? 1 : 0);
        arms[1].Index().ToList().ForEach(row => row.Item[0] = row.Index < 60 ? 0 : 1);
        var question = Question("survival", Deaths, "treated ~ I(1 * severe)") with { Estimand = Propensity.Att };

        Assert.Matches("effective sample size is below 10; lower max-weight", StudyEngine.Run(question, sites).Refusal);
        Assert.NotNull(StudyEngine.Run(question with { MaxWeight = "2" }, sites).Result);
    }

    /// <summary>Of the controls with a score, one is severe and has nearly all their weight.</summary>
    [Fact]
    public void Balance_OneControlCarriesAColumnsWeight_SuppressesIt()
    {
        double[][][] sites = new Population(0, [.. Enumerable.Repeat(new SiteDesign(400, Level: -3, Slope: 5), 3)]).Draw(1);
        var controls = sites.SelectMany(rows => rows).Where(row => row[1] == 0).ToLookup(row => row[0]);
        controls[0].Skip(20).Concat(controls[1].Skip(1)).ToList().ForEach(row => row[^1] = double.NaN);
        var question = Question("table-one", null, BySeverity) with { By = "treated", Columns = "score,weeks", Estimand = Propensity.Att };

        var result = StudyEngine.Run(question, sites).Result!;

        Assert.Equal(["weeks"], result.Tables.Single(table => table.Name == "balance").Rows.Select(row => $"{row[0]}").Distinct());
        Assert.Contains(result.Diagnostics, found => found.Text.Contains("balance of 'score' is suppressed", StringComparison.Ordinal));
    }

    private static string[] Lines()
    {
        List<string> lines = ["frail,therapy,code,dose,route,score"];
        for (int row = 0; row < 150; row++)
        {
            int frail = row % 2;
            bool isUsual = row / 2 % 5 > 0;
            int code = isUsual ? 1 - frail : frail;
            code = row < 100 ? code : 2;
            lines.Add($"{frail},{Therapies[code]},{code},{0.5 + (2 * code)},{(code == 0 ? "vein" : "other")},{10 * frail}");
            lines.Add($"{lines[^1]}.5");
        }

        return [.. lines];
    }

    [GeneratedRegex("add (?<where>.*) to where, and write the treatment as (?<treatment>.*)\\.$")]
    private static partial Regex AdviceOnPairs();

    private string RefusalOf(string job) => Assert.ThrowsAny<FormatException>(() => JobFactory.Make(Sites.ValuesOf(job))).Message;
}
