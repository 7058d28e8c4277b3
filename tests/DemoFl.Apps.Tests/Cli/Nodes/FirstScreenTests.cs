using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>A request's first 150 words suffice to rank it.</summary>
public sealed class FirstScreenTests : FolderTests
{
    private const string Baseline = "baseline: {task: table-one, by: arm, columns: [age, stage, died]}";

    private const string Trial = """
        baseline: {task: table-one, by: arm, columns: [age, sex, stage, marker]}
        curves: {task: survival, formula: "Surv(days, died) ~ arm"}
        by_stage: {task: survival, formula: "Surv(days, died) ~ stage"}
        crude: {task: cox, formula: "Surv(days, died) ~ arm"}
        adjusted: {task: cox, formula: "Surv(days, died) ~ arm + age + stage + log(marker)"}
        older: {task: cox, formula: "Surv(days, died) ~ arm", where: age >= 60}
        younger: {task: cox, formula: "Surv(days, died) ~ arm", where: age < 60}
        deaths: {task: regression, formula: died ~ arm + age + sex}
        markers: {task: regression, formula: log(marker) ~ age + stage}
        """;

    [Slow]
    [Theory]
    [InlineData(Baseline, "LOW", "found no answer")]
    [InlineData(Trial, "MEDIUM", "to anyone who knows the other sites' part")]
    [InlineData(Baseline + "\ncheck: {task: table-one, by: arm, columns: [age, stage, died], where: days != DAYS}", "HIGH", "one person")]
    [InlineData(Baseline + "\ncheck: {task: table-one, columns: [x], derive: x = age + (days == DAYS) * died}", "HIGH", "one person")]
    public async Task Show_PlansWithTheSamePurpose_AreRankedByWhatTheyReveal(string questions, string risk, string finding)
    {
        await DataCommand.Create().RunAsync("example", "trial", "--out", Folder["trial"]);
        string table = Folder["trial", "north.csv"];
        await DataCommand.Create().RunAsync("describe", table, "--target", "died", "--out", Folder["schema.json"]);
        string[][] rows = Array.ConvertAll(await File.ReadAllLinesAsync(table), line => line.Split(','));
        string days = rows[1..].CountBy(row => row[Array.IndexOf(rows[0], "days")]).First(value => value.Value == 1).Key;
        string asked = questions.Replace("DAYS", days, StringComparison.Ordinal).ReplaceLineEndings("\n  ");
        var job = JobFile.Parse(
            $"task: study\npurpose: Survival\nsites: [north, east, south]\nquestions:\n  {asked}",
            [$"schema={Folder["schema.json"]}"]
        );
        var source = SourceOf(table) with { Gate = new() { Author = "ana" } };

        source.Approvals.Submit(new PlanReview(new PlanOffer(job.Task.PlanOf(job)!, "north"), source, default).ToRequest());

        string screen = await FirstScreenAsync(number: 1);
        string[] parts =
        [
            $"Risk {risk} From ana Purpose \"Survival\"",
            $"of your {rows.Length - 1} persons; columns",
            "all 3 sites",
            finding,
        ];
        Assert.All(parts, part => Assert.Contains(part, screen, StringComparison.Ordinal));
        Assert.DoesNotContain("fail", screen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_AnalystWritesAtLength_KeepsEveryFindingWithin150Words()
    {
        string flood = string.Concat(Enumerable.Repeat("all\u202e is\n\nwell ", 100));
        string[] columns = [.. Enumerable.Range(0, 50).Select(column => $"c{column}"), flood];
        var source = SourceOf(Folder.Write("t.csv", "age\n1\n"));
        foreach (var (index, kind) in Enum.GetValues<FindingKind>().Index())
        {
            var worst = FindingWords.Worst([new(kind, [flood], columns, 2) { Rows = [1, 2] }])!;
            var summary = new RequestSummary(worst, DisclosurePreview.Uncounted, columns)
            {
                Answers = "The analyst, the server's users and all 3 sites get exact totals for 9 questions.",
                Also = "2 lesser findings. 2 questions will probably fail. You approved an earlier version.",
            };
            source.Approvals.Submit(
                new(AskKind.Plan, $"{kind}", flood)
                {
                    Author = flood,
                    Purpose = flood,
                    Summary = summary,
                }
            );

            string screen = await FirstScreenAsync(index + 1);

            Assert.Contains($"{worst.Text} Advice {worst.Advice}", screen, StringComparison.Ordinal);
            Assert.DoesNotContain('\u202e', screen);
        }
    }

    private OwnerTableSource SourceOf(string table) =>
        new DataSource(table, new DataPartition(), DatasetLimits.None, Folder.Path).TableOf(0);

    private async Task<string> FirstScreenAsync(int number)
    {
        var (output, _) = await ApproveCommand.Create().RunAsync($"{number}", "--show", "--state", Folder.Path);
        string[] words = output.ReplaceLineEndings("\n").Split("\n\n")[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        Assert.InRange(words.Length, 1, 150);
        return string.Join(' ', words);
    }
}
