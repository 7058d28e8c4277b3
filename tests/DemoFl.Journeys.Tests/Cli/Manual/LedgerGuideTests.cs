namespace DemoFl.Cli.Tests.Manual;

/// <summary>Every run of the ledger's guide learns more than the most frequent class.</summary>
[Slow]
public sealed class LedgerGuideTests : FolderTests
{
    private const string Run = "demofl run ledger.yaml ";

    /// <summary>Always answering no gets 64.3 %. The noisy example has a standard deviation of 0.5 points around 71 %.</summary>
    private const double LeastAccuracy = 0.67;

    private static string Page => File.ReadAllText(Path.Combine(Repository.Root, "docs", "guides", "ledger.md")).ReplaceLineEndings("\n");

    public static TheoryData<string> Runs => [.. Page.Split('\n').Where(line => line.StartsWith(Run, StringComparison.Ordinal))];

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task Run_OfTheGuide_BeatsTheMostFrequentClass(string line)
    {
        string table = Folder["hospitals", "north.csv"];
        string schema = Folder["hospitals", "schema.json"];
        await SucceedAsync("data", "example", "hospitals", "--out", Folder["hospitals"]);
        await SucceedAsync("data", "describe", table, "--target", "outcome", "--out", schema);
        string mapping = Folder.Write("south.json", """{"fields": {"cholesterol": {"missing": ["0"]}}}""");
        foreach (string other in new[] { "east.csv", $"south.csv,mapping={mapping}", "west.csv" })
        {
            await SucceedAsync("data", "describe", Path.Combine(Folder["hospitals"], other), "--with", schema, "--out", schema);
        }

        string yaml = Page.Split("```yaml\n")[1].Split("```")[0];
        string job = Folder.Write(
            "ledger.yaml",
            yaml.Replace("north.csv", table, StringComparison.Ordinal).Replace("schema.json", schema, StringComparison.Ordinal)
        );

        await SucceedAsync(["run", job, .. line[Run.Length..].Split(' ').TakeWhile(word => word != "--folder"), "--folder", Folder["run"]]);

        string measures = await SucceedAsync("model", "evaluate", Folder["run", "model.safetensors"], "--data", table, "--json");
        Assert.InRange((double)JsonNode.Parse(measures)!["accuracy"]!, LeastAccuracy, 1);
    }

    private static async Task<string> SucceedAsync(params string[] arguments)
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(arguments);
        Assert.True(exitCode == ExitCode.Success, error);
        return output;
    }
}
