namespace DemoFl.Cli.Tests.Warnings;

/// <summary>The text of <c>demofl run</c> for a user who holds all tables.</summary>
[Slow]
public sealed class LocalWarningTests : FolderTests
{
    private static readonly string[] Regression = ["--set=task=regression", "--set=formula=age ~ y"];

    public LocalWarningTests() => DoubtfulStudy.WriteTo(Folder);

    [Fact]
    public async Task Query_InTwoFolders_PrintsOneResultEvenIfItFailsOnWarnings()
    {
        string first = await RunAsync("first", Regression).SucceededAsync();
        var (exitCode, second, error) = await RunAsync("second", [.. Regression, "--fail-on-warning"]);

        Assert.Equal((ExitCode.Warned, first), (exitCode, second));
        Assert.Matches("Sites asked: north, east, south", first);
        Assert.Matches(@"\[schema-question-open\]", first);
        Assert.DoesNotMatch("node-00", first + error);
        Assert.Contains($"Result: {Folder["second", "result.json"]}", error, StringComparison.Ordinal);
        Assert.Equal("node-001", $"{Stored("second", "result.json")["sitesAsked"]![0]}");
        Assert.True((bool)Stored("second", "report.json")["succeeded"]!);
    }

    [Fact]
    public async Task Query_IgnoredCodes_LeaveTheTextAndStayInTheFiles()
    {
        var run = RunAsync("run", [.. Regression, "--fail-on-warning", "--ignore-warning=schema-question-open,totals-skipped"]);

        string printed = await run.SucceededAsync() + (await run).Error;

        Assert.Matches("coefficient", printed);
        Assert.DoesNotMatch("Warning|open question|as totals", printed);
        Assert.Matches(@"\[schema-question-open\]", File.ReadAllText(Folder["run", "result.txt"]));
        Assert.Matches("open question", $"{Assert.Single(Stored("run", "result.json")["warnings"]!.AsArray())}");
    }

    [Fact]
    public async Task Query_AmbiguousNumber_NamesTheFileLineAndRemedyButNotInTheReport()
    {
        string rows = string.Concat(Enumerable.Range(0, 120).Select(i => $"{i % 20},{i % 2}\n"));
        Folder.Write("north.csv", $"age,y\n{rows}\"1,304\",1\n");

        var (exitCode, _, error) = await RunAsync("run", [.. Regression, "--fail-on-warning"]);

        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Matches(@"(?s)north\.csv.*\b122\b.*1,304.*decimal.*\[answer-failed\]", error);
        Assert.Matches(@"The run failed: north .* A node reported: .*north\.csv:122.*1,304", error);
        Assert.DoesNotMatch("node-00", error);
        Assert.DoesNotMatch("1,304|answer-failed", File.ReadAllText(Folder["run", "report.json"]));
    }

    [Fact]
    public async Task Query_SiteWithoutEvents_ShowsItsNodesWarning()
    {
        Folder.Write("schema.json", """{"fields": [{"name": "dose", "type": "number"}, {"name": "cured", "type": "boolean"}]}""");
        var random = new Random(1);
        foreach (string site in DoubtfulStudy.Sites.Append("west"))
        {
            var rows = Enumerable.Range(0, 200).Select(_ => $"{random.Next(50)},{(site == "west" ? 0 : random.Next(2))}\n");
            Folder.Write($"{site}.csv", $"dose,cured\n{string.Concat(rows)}");
        }

        string[] job = ["--set=task=regression", "--set=level=audited", "--set=formula=cured ~ dose + strata(site)"];
        var run = RunAsync("run", [.. job, $"--party={Folder["west.csv"]}"]);

        Assert.DoesNotMatch("site-adds-nothing", await run.SucceededAsync());
        Assert.Matches(@"west\.csv", LineOf("site-adds-nothing", (await run).Error));
    }

    [Fact]
    public async Task Resume_ChangedSchema_ShowsTheServersWarning()
    {
        await RunAsync("run", ["--set=model=mlp:2", "--set=rounds=1"]).SucceededAsync();
        Folder.Write("schema.json", File.ReadAllText(Folder["schema.json"]).Replace("years", "months", StringComparison.Ordinal));

        var run = RunAsync("run", ["--set=model=mlp:2", "--set=rounds=2", "--resume"]);

        string printed = $"{await run.SucceededAsync()}\n{(await run).Error}";
        Assert.Matches(@"schema\.json has changed", LineOf("job-input-changed", printed));
        Assert.Matches("job-input-changed", $"{Stored("run", "report.json")["diagnostics"]}");
    }

    private static string LineOf(string code, string text) =>
        Assert.Single(text.Split('\n'), line => line.EndsWith($"[{code}]", StringComparison.Ordinal));

    private JsonNode Stored(string run, string file) => JsonNode.Parse(File.ReadAllText(Folder[run, file]))!;

    private Task<(int ExitCode, string Output, string Error)> RunAsync(string folder, string[] more)
    {
        var parties = DoubtfulStudy.Sites.Select(site => $"--party={Folder[$"{site}.csv"]}");
        string[] arguments = ["--folder", Folder[folder], $"--set=schema={Folder["schema.json"]}", .. parties, .. more];
        return Demofl.RunAsync("run --set=heartbeat=10s", arguments);
    }
}
