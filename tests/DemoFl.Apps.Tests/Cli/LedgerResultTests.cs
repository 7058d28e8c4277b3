using DemoFl.Consent;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Ledger;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Cli.Tests;

/// <summary>A ledger's model file, end, tally and privacy cost can be trusted.</summary>
[Slow]
public sealed class LedgerResultTests : FolderTests
{
    private string Model => Folder["run", "model.safetensors"];

    private string Tip => Folder["run", "ledger", "tip.json"];

    /// <summary>Standardised by their own mean, half of the high doses would be called low.</summary>
    [Theory]
    [InlineData(true, "softmax")]
    [InlineData(false, "softmax")]
    [InlineData(true, "mlp:8")]
    public async Task Model_WithoutASchema_KeepsItsScales(bool hasHeader, string model)
    {
        await RunAsync($"rounds=6 lr=0.05 model={model}", hasHeader);
        string high = Table("high.csv", [6, 7, 8, 9, 10], hasHeader);

        Assert.Equal(1, (double)(await JsonAsync("model", "evaluate", Model, "--data", high))["accuracy"]!);
        await JsonAsync("ledger", "show", Folder["run"], "--out", Folder["page.html"], "--data", high);
        Assert.Contains($">{NumberText.Percent(0)} at the last block", File.ReadAllText(Folder["page.html"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("weight", "its weights differ from those of block 2")]
    [InlineData("scales", "its columns or scales differ", "sqrt")]
    [InlineData("scales", "its architecture or schema differs")]
    [InlineData("spec", "its architecture or schema differs")]
    [InlineData("earlier", "it is from block 1, and block 2 was exported")]
    [InlineData("last-block", "tip.json names block 2")]
    [InlineData("last-block no-model", "tip.json names block 2")]
    [InlineData("last-block no-tip", "model.safetensors names block 2")]
    [InlineData("last-block no-model no-tip", "No block has the hash")]
    [InlineData("last-block no-model lower-tip", "tip.json has an invalid signature")]
    public async Task Verify_ChangedFolder_SaysWhatIsWrong(string changes, string complaint, string schedule = "auto")
    {
        await RunAsync($"rounds=2 lr-schedule={schedule}");
        string[] verify = ["ledger", "verify", Folder["run"], "--expect", (await VerifyAsync())["sha256"]!.ToString()];
        await JsonAsync(verify);
        var (layout, values, facts) = CheckpointFile.Read(Model);
        var edits = new Dictionary<string, Action>
        {
            ["weight"] = () => CheckpointFile.Write(Model, layout, () => (float[])[.. values[..^1], MathF.BitIncrement(values[^1])], facts),
            ["scales"] = () => Rewrite("table", facts["table"].Replace("\"means\":[", "\"means\":[1", StringComparison.Ordinal)),
            ["spec"] = () => Rewrite("model", "mlp:2"),
            ["earlier"] = () => Rewrite("round", "1"),
            ["last-block"] = () => File.Delete(Folder["run", "ledger", "00000002.block"]),
            ["no-model"] = () => File.Delete(Model),
            ["no-tip"] = () => File.Delete(Tip),
            ["lower-tip"] = () => File.WriteAllText(Tip, File.ReadAllText(Tip).Replace(":2,", ":1,", StringComparison.Ordinal)),
        };
        Array.ForEach(changes.Split(' '), change => edits[change]());

        var (code, output, error) = await ConsoleRun.InvokeAsync(verify);
        Assert.Equal((ExitCode.Failed, ""), (code, output));
        Assert.Contains(complaint, error, StringComparison.Ordinal);

        void Rewrite(string key, string text) =>
            CheckpointFile.Write(Model, layout, () => values, new Dictionary<string, string>(facts) { [key] = text });
    }

    /// <summary>The guide's example, with computing nodes. Garbage in three dimensions is rarely short enough to pass.</summary>
    [Fact]
    public async Task Run_GarbageAndComputingNodes_AreExcludedAndPaid()
    {
        await RunAsync("parties=7 computing-nodes=2 block-reward=5 rounds=7 epsilon=70 mini-batch=20 rule=multi-krum:1 garbage=1 liars=1");
        var verified = await VerifyAsync();
        var tally = verified["tally"]!.AsArray();

        Assert.Equal(70, (double)verified["epsilonSpent"]!);
        Assert.InRange((int)tally[0]!["excluded"]!, 5, 7);
        Assert.Equal([10, 5, 5, 5, 5, 5, 0], tally.Select(party => (double)party!["earned"]!));
        Assert.Equal([7, 7, 7, 7, 7, 0, 0], tally.Select(party => Math.Round((double)party!["owes"]!, 9)));
    }

    [Fact]
    public async Task Run_StopLoss_EndsAtTheFirstBlockThatReachesIt()
    {
        await RunAsync("rounds=30 stop-loss=0.45");
        long blocks = (long)(await VerifyAsync())["blocks"]!;
        Assert.InRange(blocks, 2, 29);
        Assert.InRange(await LossAsync(), 0, 0.45);

        Directory.Delete(Folder["run"], recursive: true);
        await RunAsync($"rounds={blocks - 1}");
        Assert.InRange(await LossAsync(), 0.45, 1);

        async Task<double> LossAsync() =>
            (double)(await JsonAsync("model", "evaluate", Model, "--data", $"csv:{Folder["t.csv"]}"))["loss"]!;
    }

    [Theory]
    [InlineData(false, 0.3)]
    [InlineData(true, 0.3 * 5 / 6)]
    public void Charge_ScheduleAcrossRestarts_CostsItsTotalAndARepeatCostsMore(bool decays, double total)
    {
        var terms = new LedgerTerms
        {
            Holders = [],
            Columns = 1,
            Classes = 2,
            Schedule = new EpsilonSchedule(0.3, 5, decays),
        };
        var gate = new AnswerGate(null, null, new SpendingRule(Folder["t.book"], new PrivacyBudget(total, 1e-9)));
        void Charge(int remaining) => new LedgerBudget(gate, terms, 5, Folder["charged"]).Charge(remaining);
        Array.ForEach([5, 4, 3, 2, 1], Charge);

        Assert.Equal(total, OwnerBook.Open(Folder["t.book"]).Loss().EpsilonAt(1e-9), 1e-6);
        Assert.Throws<BookRefusalException>(() => Charge(1));
    }

    [Theory]
    [InlineData("", "epsilon-squared", 0)]
    [InlineData(" lr-schedule=constant l2-penalty=2", "constant", 2)]
    public async Task Run_DecayingEpsilon_RecordsItsStepInTheTerms(string settings, string schedule, double penalty)
    {
        await RunAsync($"rounds=2 epsilon=20 epsilon-schedule=decaying{settings}");
        var terms = JsonNode.Parse(File.ReadAllText(Folder["run", "ledger", "terms.json"]))!;
        Assert.Equal((schedule, penalty), ((string)terms["learningRateSchedule"]!, (double)terms["l2Penalty"]!));
        await VerifyAsync();
    }

    [Fact]
    public async Task Resume_DecayingLedgerOfRelease3_KeepsItsStep()
    {
        const string Job = "rounds=2 epsilon=20 epsilon-schedule=decaying";
        await RunAsync($"{Job} lr-schedule=sqrt");
        string record = Folder["run", "begun-with.yaml"];
        File.WriteAllLines(record, File.ReadAllLines(record).Where(line => line.Split(':')[0] is not ("lr-schedule" or "l2-penalty")));
        Array.ForEach([Folder["run", "ledger", "00000002.block"], Tip, Model], File.Delete);

        await RunAsync(Job, hasHeader: true, "--resume");

        Assert.Equal(3, (int)JsonNode.Parse(File.ReadAllText(Folder["run", "ledger", "terms.json"]))!["version"]!);
        Assert.Equal(2, (int)(await VerifyAsync())["blocks"]!);
    }

    [Fact]
    public async Task Show_RunThatFailed_SaysSoUntilItIsResumed()
    {
        await RunAsync("rounds=2");
        Assert.Contains("<h1>2 blocks of 4 parties, all verified</h1>", await PageAsync(), StringComparison.Ordinal);

        var unfinished = new UnfinishedLedger(Blocks: 3);
        unfinished.Write(Folder["run"]);
        Assert.Contains("is not finished: it has 2 of 3 blocks</h1>", await PageAsync(), StringComparison.Ordinal);

        var failure = Task.FromException(new LedgerBrokenException("The ledger has forked."));
        await Assert.ThrowsAsync<CliException>(() => unfinished.RecordFailureAsync(Folder["run"], failure));
        Assert.Matches("failed after 2 of 3 blocks</h1>\\s+<p id=\"detail\">The ledger has forked", await PageAsync());
        Assert.False((bool)(await VerifyAsync())["finished"]!);

        await RunAsync("rounds=3", hasHeader: true, "--resume");
        Assert.True((bool)(await VerifyAsync())["finished"]!);

        async Task<string> PageAsync()
        {
            await JsonAsync("ledger", "show", Folder["run"], "--out", Folder["page.html"]);
            return File.ReadAllText(Folder["page.html"]);
        }
    }

    [Fact]
    public async Task Verify_DamagedMarkOfAnUnfinishedRun_FailsUntilItIsDeleted()
    {
        await RunAsync("rounds=2");
        string mark = Folder["run", "unfinished.json"];
        File.WriteAllText(mark, "{\"blocks\":");

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("ledger", "verify", Folder["run"]);
        Assert.Equal(
            (ExitCode.Failed, $"{mark} is truncated or corrupt. Restore it, or delete it and resume the run.\n"),
            (exitCode, error)
        );

        File.Delete(mark);
        await RunAsync("rounds=3", hasHeader: true, "--resume");
        Assert.True((bool)(await VerifyAsync())["finished"]!);
    }

    [Fact]
    public async Task Resume_LedgerWithNoiseLacksABlock_IsRefusedUntilItIsRestored()
    {
        await RunAsync("rounds=2 epsilon-round=1");
        File.Move(Folder["run", "ledger", "00000002.block"], Folder["copy"]);
        string[] settings = ["layout=ledger", "parties=4", $"data={Folder["t.csv"]}", "rounds=2", "epsilon-round=1"];
        string[] resume = ["run", "--resume", "--folder", Folder["run"], .. settings.SelectMany(setting => new[] { "--set", setting })];

        var refused = await ConsoleRun.InvokeAsync(resume);
        string reason = "blocks 2 to 2 are missing, and new ones would spend their epsilon again. Restore the blocks from a copy.";
        Assert.Equal(2, refused.ExitCode);
        Assert.EndsWith($"{Folder["run"]}: {reason}\n", refused.Error, StringComparison.Ordinal);

        File.Move(Folder["copy"], Folder["run", "ledger", "00000002.block"]);
        Assert.Equal(ExitCode.Success, (await ConsoleRun.InvokeAsync(resume)).ExitCode);
    }

    private static async Task<JsonNode> JsonAsync(params string[] arguments)
    {
        var (code, output, error) = await ConsoleRun.InvokeAsync([.. arguments, "--json"]);
        Assert.True(code == ExitCode.Success, error);
        return JsonNode.Parse(arguments[0] == "run" ? output.Split('\n')[0] : output)!;
    }

    private Task<JsonNode> VerifyAsync() => JsonAsync("ledger", "verify", Folder["run"]);

    private Task<JsonNode> RunAsync(string settings, bool hasHeader = true, params string[] options)
    {
        string table = Table("t.csv", Enumerable.Range(0, 168).Select(i => (i % 21) - 10), hasHeader);
        string[] all = ["layout=ledger", "parties=4", $"data={table}", .. settings.Split(' ')];
        return JsonAsync(["run", "--folder", Folder["run"], .. all.SelectMany(setting => new[] { "--set", setting }), .. options]);
    }

    private string Table(string name, IEnumerable<int> doses, bool hasHeader) =>
        Folder.Write(
            name,
            (hasHeader ? "dose,age,ill\n" : "") + string.Concat(doses.Select((d, i) => $"{d + 50},{40 + (i % 5)},{(d > 0 ? 1 : 0)}\n"))
        );
}
