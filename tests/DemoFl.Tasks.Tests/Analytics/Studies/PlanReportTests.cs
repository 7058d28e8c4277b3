using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Rounds.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>The page that a study's readers get.</summary>
[Slow]
public sealed class PlanReportTests : InMemoryFolderTests
{
    private const string Plan = """
        sites: [north, east, south, west]
        questions:
          baseline: {task: table-one, by: sex, columns: [age]}
          the_young: {task: regression, formula: y ~ sex + age, where: age < 50}
          the_old: {task: regression, formula: y ~ sex, where: age >= 50, robust: true}
          interaction: {task: regression, formula: y ~ sex * age}
          other_outcome: {task: regression, formula: age ~ sex}
          other_reference: {task: regression, formula: "y ~ relevel(sex, ref = 'm')"}
          nobody: {task: cox, formula: "Surv(y, sex == 'f') ~ age", where: age > 100}
        """;

    private PlannedSites Sites => field ??= new(Folder);

    [Fact]
    public async Task Run_Subgroups_DescribesWhatRanAndPlotsComparableEffects()
    {
        Sites.Decide(Plan);
        var report = await Sites.RunAsync(Plan) with { Date = new DateOnly(2031, 3, 4) };
        report.Details["sitesAsked"] = JsonOutput.ArrayOf(["east", "<north>"]);

        Assert.Matches(
            "(?s)4 March 2031.*east and &lt;north&gt;.*Data from 4 sites.*<h1>The young: Linear regression of y on sex and age</h1>"
                + @"\s*<p[^>]*>y ~ sex \+ age; where age &lt; 50",
            report.ToPage()
        );
        Assert.Contains("Standard errors came from the robust (sandwich) estimator (The old)", report.Methods);
        Assert.Contains("Each variable was described on the rows that have it (Baseline)", report.Methods);
        Assert.DoesNotContain("Cox", string.Concat(report.Methods));

        string forest = RunResults.FilesOf("study", report).Single(file => file.Name == "result-subgroups-1-figure.svg").Content;
        Assert.Matches($"(?s)The young.*>{EffectIn("the_young")} .*The old.*>{EffectIn("the_old")} ", forest);
        Assert.DoesNotMatch("Interaction|Other", forest);
        Assert.Equal(8, report.Parts.Count);

        string EffectIn(string question) => NumberText.Of(report.Column($"{question}-coefficients", "coefficient")[1], 3);
    }

    [Fact]
    public async Task Run_AQuestionReplacesThePlansFilter_NotesItOnSubmissionAndInTheReport()
    {
        const string Filtered = """
            sites: [north, east, south, west]
            where: age >= 30
            questions:
              common: {task: table-one, columns: [age]}
              women: {task: table-one, columns: [age], where: sex == 'f'}
              older_women: {task: table-one, columns: [age], where: (age>=30) and (sex == 'f')}
              everybody: {task: table-one, columns: [age], where: none}
            """;
        Sites.Decide(Filtered);

        var notes = (await Sites.RunAsync(Filtered)).Diagnostics;

        Assert.Equal([("plan-filter-replaced", "women"), ("plan-filter-replaced", "everybody")], notes.Select(note => note.Key));
        Assert.Contains("'(age >= 30) and (sex == 'f')'", notes[0].Text, StringComparison.Ordinal);
        Assert.Equal(notes, JobFactory.Make(Sites.ValuesOf(Filtered)).Description.Diagnostics);
        Assert.DoesNotContain(notes, note => note.IsWarning);
    }

    [Fact]
    public void Read_TheSchemaIsOnlyBesideThePlan_FindsIt()
    {
        string schema = Folder.Write("beside.json", Levels.Hospitals.Schema);

        Assert.Equal(schema, JobFile.Read(Folder.Write("plan.yaml", $"task: study\nschema: beside.json\n{Plan}"), []).Schema);
    }
}
