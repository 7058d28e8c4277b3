namespace DemoFl.Cli.Tests.Processes;

public sealed class RunTests : FolderTests
{
    /// <summary>The real-process federation of the quick run: scripts/test names it.</summary>
    [Fact]
    public Task Run_SmallJob_CommitsItsRoundsAndReportsThem() => AssertCommitsAndReportsAsync("masked");

    [Long]
    [Fact]
    public Task Run_SmallRotatingJob_CommitsItsRoundsAndReportsThem() => AssertCommitsAndReportsAsync("rotating");

    private async Task AssertCommitsAndReportsAsync(string layout)
    {
        using var run = Demofl.StartProcess("run --json", ["--folder", Folder["run"], .. Small.Job($"layout={layout}", "parties=5")]);
        await run.EndAsync().SucceededAsync();

        var report = Report();
        Assert.True(report["succeeded"]!.GetValue<bool>());
        Assert.Equal(layout, report["job"]!["layout"]!.GetValue<string>());
        var rows = report["rounds"]!.AsArray();
        Assert.Equal([1, 2, 3], rows.Select(r => r!["round"]!.GetValue<int>()));
        Assert.All(rows, r => Assert.Equal((5, 5, 3), (r!.AsObject().Number("parties"), r.AsObject().Number("intersection"), r.AsObject().Number("leaders"))));
        Assert.Equal(run.Events("round").Select(e => e["accuracy"]!.GetValue<double>()), rows.Select(r => r!["accuracy"]!.GetValue<double>()));

        string checkpoint = report.Text("checkpoint");
        Assert.Equal(checkpoint, Assert.Single(run.Events("finished")).Text("checkpoint"));
        Assert.Equal((784 * 16) + 16 + (16 * 10) + 10, Safetensors.Read(checkpoint).Values.Length);
    }

    [Slow]
    [LinuxFact]
    public async Task Run_Interrupted_StopsEverythingAndResumes()
    {
        int[] children;
        using (var run = Demofl.StartProcess("run --json", ["--folder", Folder["run"], .. Small.Job("rounds=100000")]))
        {
            await run.EventAsync("round", e => e.Number("round") >= 2);
            children = Machine.ChildrenOf(run.Id);
            Assert.Equal(4, children.Length);
            run.Signal("INT");
            var (exitCode, _, error) = await run.EndAsync();
            Assert.True(exitCode == ExitCode.Interrupted, error);
        }

        await Machine.GoneAsync(children);
        var before = Report()["rounds"]!.AsArray();
        Assert.Equal("interrupted", Report().Text("reason"));
        int rounds = before.Count + 2;

        var resumed = await Demofl.RunAsync("run --json --resume", ["--folder", Folder["run"], .. Small.Job($"rounds={rounds}")]);
        Assert.True(resumed.ExitCode == ExitCode.Success, resumed.Error);
        var rows = Report()["rounds"]!.AsArray();
        Assert.Equal(rounds, rows.Count);
        Assert.True(JsonNode.DeepEquals(before, new JsonArray([.. rows.Take(before.Count).Select(r => r!.DeepClone())])));
        ulong[] numbers = [.. rows.Select(r => r!["round"]!.GetValue<ulong>())];
        Assert.Equal(numbers.Distinct().Order(), numbers);
    }

    [Slow]
    [LinuxFact]
    public async Task Run_ParentKilled_LeavesNoChild()
    {
        using var run = Demofl.StartProcess("run --json", ["--folder", Folder["run"], .. Small.Job("rounds=100000")]);
        await run.EventAsync("round");
        int[] children = Machine.ChildrenOf(run.Id);
        Assert.Equal(4, children.Length);
        run.Signal("KILL");
        await run.EndAsync();
        await Machine.GoneAsync(children);
    }

    [Slow]
    [LinuxFact]
    public async Task Run_NodesKilledOneByOne_GoesOnWhileEnoughAreLeftAndNamesThem()
    {
        using var run = Demofl.StartProcess("run --json", ["--folder", Folder["run"], .. Small.Job("rounds=100000", "parties=4", "processes=4")]);
        await run.EventAsync("round");
        int[] children = Machine.ChildrenOf(run.Id);

        Kill(children, "node-002");
        await run.EventAsync("nodeDied", e => e.Text("node") == "node-002");
        ulong last = run.Events("round").Max(e => (ulong)e["round"]!);
        await run.EventAsync("round", e => (ulong)e["round"]! > last && (int)e["intersection"]! == 3);

        Kill(children, "node-003");
        var (exitCode, _, error) = await run.EndAsync();
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains("node-003", error, StringComparison.Ordinal);
        await Machine.GoneAsync(children);
    }

    private static void Kill(int[] children, string name)
    {
        int node = children.First(c => File.Exists($"/proc/{c}/cmdline") && File.ReadAllText($"/proc/{c}/cmdline").Contains(name, StringComparison.Ordinal));
        System.Diagnostics.Process.GetProcessById(node).Kill();
    }

    [Slow]
    [Fact]
    public async Task Run_PlainWithoutConsent_IsRefusedAndNamesTheOption()
    {
        var (exitCode, output, error) = await Demofl.RunAsync("run", ["--folder", Folder["run"], .. Small.Job("layout=plain")]);
        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Contains("--allow-plain", error, StringComparison.Ordinal);
        Assert.StartsWith("Note: PLAIN: no privacy.", output, StringComparison.Ordinal);
        Assert.DoesNotContain('\e', output + error);
    }

    [Slow]
    [Theory]
    [InlineData("leaders=1", "--min-leaders")]
    [InlineData("k-min=2", "--min-k")]
    public async Task Run_BelowTheFloors_IsRefusedAndLeavesNothing(string setting, string option)
    {
        var (exitCode, _, error) = await Demofl.RunAsync("run", ["--folder", Folder["run"], .. Small.Job(setting)]);
        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Contains(option, error, StringComparison.Ordinal);
        Assert.Empty(Folder.Files);
    }

    [Slow]
    [Fact]
    public async Task Run_FolderOfAnotherRun_TouchesNothing()
    {
        Directory.CreateDirectory(Folder["run"]);
        Folder.Write("run/journal", "somebody's");
        Folder.Write("run/report.json", "{}");
        var (exitCode, _, error) = await Demofl.RunAsync("run", ["--folder", Folder["run"], .. Small.Job()]);
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Contains("--resume", error, StringComparison.Ordinal);
        Assert.Equal(("somebody's", "{}"), (await File.ReadAllTextAsync(Folder["run", "journal"]), await File.ReadAllTextAsync(Folder["run", "report.json"])));
    }

    [Slow]
    [Fact]
    public async Task Demo_SmallJob_ComparesSecureWithPlain()
    {
        await Demofl.RunProcessAsync(
            "demo", ["--folder", Folder["demo"], "--json", Folder["out", "demo.json"], .. Small.Job("model=mlp:128", "rounds=2")]).SucceededAsync();
        var demo = JsonNode.Parse(await File.ReadAllTextAsync(Folder["out", "demo.json"]))!;
        Assert.Equal([1, 2], demo["rounds"]!.AsArray().Select(r => r!["round"]!.GetValue<int>()));
        var final = demo["final"]!.AsObject();
        Assert.Equal(demo["rounds"]![1]!["accuracy"]!.GetValue<double>(), final["accuracy"]!.GetValue<double>());
        Assert.InRange(final["plainAccuracy"]!.GetValue<double>(), 0, 1);
        Assert.InRange(final["maxAbsParameterDifference"]!.GetValue<double>(), 0, 1e-6);
        Assert.InRange(final["uploadRatio"]!.GetValue<double>(), 0.99, 1.02);
        Assert.InRange(final["totalUploadRatio"]!.GetValue<double>(), final["uploadRatio"]!.GetValue<double>(), 1.02);
    }

    /// <summary>Training takes long enough for the leader to be killed in it, however busy the machine is.</summary>
    [Slow]
    [LinuxFact]
    public async Task Demo_LeaderKilledWhileOthersTrain_RoundGoesOnAndNobodyTrainsAgain()
    {
        string output = await Demofl.RunProcessAsync(
            "demo",
            ["--folder", Folder["demo"], "--json", Folder["demo.json"], .. Small.Job("parties=5", "processes=5", "model=mlp:128", "epochs=150", "rounds=1")]).SucceededAsync();
        var demo = JsonNode.Parse(await File.ReadAllTextAsync(Folder["demo.json"]))!;
        var recovery = demo["recovery"]!.AsObject();
        Assert.True(recovery["committed"]!.GetValue<bool>(), output);

        // The leader may be killed before it has begun to train itself: it is as soon as half of the parties have.
        Assert.InRange(recovery.Number("trained"), 4, 5);
        Assert.Equal(0, recovery.Number("trainedAgain"));
        Assert.InRange(recovery["seconds"]!.GetValue<double>(), 0, Timeouts.Hang.TotalSeconds);
        Assert.Single(demo["rounds"]!.AsArray());

        var report = JsonNode.Parse(await File.ReadAllTextAsync(Folder["demo", "secure", "report.json"]))!;
        var reorganisation = Assert.Single(report["reorganisations"]!.AsArray())!.AsObject();
        Assert.Equal(recovery.Number("round"), reorganisation.Number("round"));
        Assert.NotEqual(reorganisation.Text("lost"), reorganisation.Text("holder"));
        Assert.InRange(reorganisation.Number("resealed"), 0, 4);
        Assert.Equal(2, report["rounds"]!.AsArray().Count);
    }

    private JsonObject Report() => JsonNode.Parse(File.ReadAllText(Folder["run", "report.json"]))!.AsObject();
}
