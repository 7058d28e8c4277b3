using DemoFl.Hosting.Ledgers;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Cli.Tests;

/// <summary>End-to-end ledger tests, from <c>run</c> to <c>ledger verify</c>.</summary>
[Slow]
public sealed class LedgerRunTests : FolderTests
{
    private const string Data = "generated:train=600,test=200,size=4,classes=3";

    [Fact]
    public async Task Run_WithAByzantineParty_IsRefusedVerifiedResumedAndUsed()
    {
        var first = await RunAsync("rounds=6");
        var blocks = Lines(first.Output).Where(e => e.Text("event") == "block").ToArray();
        Assert.Equal(
            ["holder-001", "holder-002", "holder-003", "holder-004", "holder-001", "holder-001"],
            blocks.Select(b => b.Text("writer"))
        );
        Assert.Equal([0.5, 1, 1.5, 2, 2.5, 3], blocks.Select(b => Math.Round((double)b["epsilonSpent"]!, 9)));
        Assert.Equal("holder-005", Assert.Single(Lines(first.Output), e => e.Text("event") == "refusedBlock").Text("writer"));

        await RunAsync("rounds=9", "--resume");
        var verified = await ConsoleRun.InvokeAsync("ledger", "verify", Folder["run"], "--json");
        Assert.Equal((ExitCode.Success, 9), (verified.ExitCode, JsonNode.Parse(verified.Output)!.AsObject().Number("blocks")));

        var judged = await ConsoleRun.InvokeAsync("model", "evaluate", Folder["run", "model.safetensors"], "--data", Data, "--json");
        double error = (double)JsonNode.Parse(await File.ReadAllTextAsync(Folder["run", "report.json"]))!["error"]!;
        Assert.Equal(1 - error, (double)JsonNode.Parse(judged.Output)!["accuracy"]!, 6);
    }

    [Fact]
    public async Task Resume_LedgerWithASchema_NeedsTheSameSchema()
    {
        string table = Folder.Write("t.csv", "x,y\n" + string.Concat(Enumerable.Range(0, 100).Select(i => $"{i % 10},{i % 10 > 4}\n")));

        Assert.Equal(ExitCode.Success, await ExitCodeAsync("'unit': 'g'", "rounds=2"));
        Assert.Equal(ExitCode.Success, await ExitCodeAsync("'unit': 'g'", "rounds=3", "--resume"));
        Assert.NotEqual(ExitCode.Success, await ExitCodeAsync("'unit': 'g', 'decimalChar': ','", "rounds=4", "--resume"));

        async Task<int> ExitCodeAsync(string properties, params string[] rest)
        {
            string x = "{'name': 'x', 'type': 'number', 'constraints': {'minimum': 0, 'maximum': 10}, " + properties + "}";
            string json = "{'fields': [" + x + ", {'name': 'y', 'type': 'boolean'}], 'target': 'y'}";
            string schema = Folder.Write("schema.json", json.Replace('\'', '"'));
            string job = Folder.Write("job.yaml", $"layout: ledger\nmodel: linear\nparties: 4\nschema: {schema}\ndata: {table}\n");
            return (await ConsoleRun.InvokeAsync(["run", job, "--folder", Folder["run"], "--set", .. rest])).ExitCode;
        }
    }

    [Fact]
    public async Task Show_ARun_DrawsItsChain()
    {
        await RunAsync("rounds=5");
        File.AppendAllText(Folder["run", "ledger", "rejected.jsonl"], """{"block":1,"writer":"<script>","reason":"<script>"}""" + "\n{");
        var shown = await ConsoleRun.InvokeAsync("ledger", "show", Folder["run"], "--out", Folder["ledger.html"], "--data", Data);
        Assert.Equal((ExitCode.Success, $"{Folder["ledger.html"]}: 5 blocks.\n"), (shown.ExitCode, shown.Output.ReplaceLineEndings("\n")));
        string page = await File.ReadAllTextAsync(Folder["ledger.html"]);
        Assert.Equal(5, page.Split("●</b></td>").Length - 1);
        Assert.Equal(10, page.Split("<td class=\"excluded\"").Length - 1);
        Assert.Contains("<th>holder-005</th><td>5</td><td>its model does not match", page, StringComparison.Ordinal);
        Assert.Contains("2.5 in total", page, StringComparison.Ordinal);
        Assert.DoesNotContain("Held-out", page, StringComparison.OrdinalIgnoreCase);
        double error = (double)JsonNode.Parse(await File.ReadAllTextAsync(Folder["run", "report.json"]))!["error"]!;
        Assert.Contains($"{NumberText.Percent(error)} at the last block", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<script", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("00000002.block", "The blocks up to 1 are valid.")]
    [InlineData("terms.json", "No block is known to be valid.")]
    [InlineData("terms.json", "No block is known to be valid.", true)]
    [InlineData("tip.json", "The blocks up to 3 are valid.")]
    public async Task Show_AfterAFileIsDamaged_ReplacesThePageWithTheProblem(string file, string valid, bool isDeleted = false)
    {
        await RunAsync("rounds=3");
        string[] show = ["ledger", "show", Folder["run"], "--out", Folder["ledger.html"], "--data", Data];
        Assert.Equal(ExitCode.Success, (await ConsoleRun.InvokeAsync(show)).ExitCode);
        File.Delete(Folder["run", "model.safetensors"]);
        File.Delete(Folder["run", "ledger", file]);
        if (!isDeleted)
        {
            File.WriteAllText(Folder["run", "ledger", file], "{");
        }

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(show);

        string page = await File.ReadAllTextAsync(Folder["ledger.html"]);
        Assert.NotEqual(ExitCode.Success, exitCode);
        Assert.Contains(file, error, StringComparison.Ordinal);
        Assert.Matches($"fails verification</h1>\\s+<p id=\"detail\">[^<]*{file}[^<]*{valid}", page);
        Assert.Contains($"UTC, in <code>{Folder["run"]}</code>", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_ChangedBlock_SaysWhich()
    {
        await RunAsync("rounds=3");
        string block = Folder["run", "ledger", "00000002.block"];
        byte[] bytes = await File.ReadAllBytesAsync(block);
        bytes[^100] ^= 1;
        await File.WriteAllBytesAsync(block, bytes);
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync("ledger", "verify", Folder["run"]);
        Assert.Equal((ExitCode.Failed, ""), (exitCode, output));
        Assert.StartsWith($"{block} is invalid: ", error, StringComparison.Ordinal);
    }

    /// <summary>Columns are matched by name and scaled by the schema's bounds; the model preprocesses new rows the same way.</summary>
    [Fact]
    public async Task Run_WithASchema_LearnsFromTheTableAndAnswersForNewRows()
    {
        File.WriteAllText(
            Folder["schema.json"],
            """
            {
              "fields": [
                { "name": "age", "type": "integer", "constraints": { "minimum": 0, "maximum": 100 } },
                { "name": "smokes", "type": "string", "categories": ["no", "yes"] },
                { "name": "ill", "type": "string", "categories": ["no", "yes"] }
              ],
              "target": "ill"
            }
            """
        );
        File.WriteAllLines(
            Folder["t.csv"],
            [
                "ill,age,smokes",
                .. Enumerable
                    .Range(0, 300)
                    .Select(i =>
                        $"{(i % 100 > 60 || i % 7 == 0 ? "yes" : "no")},{(i % 11 == 0 ? "" : $"{i % 100}")},{(i % 7 == 0 ? "yes" : "no")}"
                    ),
            ]
        );
        var run = await ConsoleRun.InvokeAsync(
            "run",
            "--json",
            "--folder",
            Folder["run"],
            "--set",
            "layout=ledger",
            "--set",
            $"schema={Folder["schema.json"]}",
            "--set",
            $"data=csv:{Folder["t.csv"]}",
            "--set",
            "parties=4",
            "--set",
            "rounds=60",
            "--set",
            "lr=0.2"
        );
        Assert.Equal((ExitCode.Success, ""), (run.ExitCode, run.Error));
        var judged = await ConsoleRun.InvokeAsync(
            "model",
            "evaluate",
            Folder["run", "model.safetensors"],
            "--data",
            $"csv:{Folder["t.csv"]}",
            "--json"
        );
        double error = (double)JsonNode.Parse(await File.ReadAllTextAsync(Folder["run", "report.json"]))!["error"]!;
        Assert.InRange(error, 0, 0.2);
        Assert.Equal(1 - error, (double)JsonNode.Parse(judged.Output)!["accuracy"]!, 6);
    }

    /// <summary>Two blocks at epsilon 5 fit a budget of 10. A plan that needs a third is refused in advance.</summary>
    [Fact]
    public async Task Explain_PrivacyBudgetExhausted_SaysSo()
    {
        var book = OwnerBook.Open(Folder["t.csv.book"]);
        void Spend(long ahead) => book.Spend(PrivacySpending.Pure(5), new PrivacyBudget(10, 1e-9), PrivacySpending.Pure(5, ahead));
        Spend(ahead: 1);
        var refused = await Assert.ThrowsAsync<CliException>(() => LedgerFailure.ExplainAsync(Task.Run(() => Spend(ahead: 1))));
        Assert.Equal(ExitCode.Failed, refused.ExitCode);
        Assert.StartsWith(
            "This party stops sending: its dataset has spent an epsilon of 5 of its lifetime privacy budget of 10",
            refused.Message,
            StringComparison.Ordinal
        );
    }

    private static JsonObject[] Lines(string output) =>
        [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => JsonNode.Parse(l)!.AsObject())];

    private async Task<(int ExitCode, string Output, string Error)> RunAsync(string rounds, params string[] more)
    {
        var run = await ConsoleRun.InvokeAsync([
            "run",
            "--json",
            "--folder",
            Folder["run"],
            "--set",
            "layout=ledger",
            "--set",
            $"data={Data}",
            "--set",
            "parties=5",
            "--set",
            "epsilon-round=0.5",
            "--set",
            "liars=1",
            "--set",
            rounds,
            .. more,
        ]);
        Assert.Equal((ExitCode.Success, ""), (run.ExitCode, run.Error));
        return run;
    }
}
