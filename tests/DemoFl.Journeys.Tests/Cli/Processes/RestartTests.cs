using DemoFl.Coordinator.Reports;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>A service manager replaces a server, and the federation survives it.</summary>
[Slow]
public sealed class RestartTests : FolderTests
{
    [LinuxFact]
    public async Task Server_TerminatedInMidRun_GoesOnWithTheSameNodesWhenItIsBack()
    {
        string[] job = Small.Job("rounds=40");
        int port;
        using var first = Server(ReservedPorts.ForRestarts(), job);
        port = new Uri((await first.EventAsync("listening")).Text("address")).Port;
        using var alice = Node(port, "alice", 0);
        using var bob = Node(port, "bob", 1);
        using var carol = Node(port, "carol", 2);
        RunningProgram[] nodes = [alice, bob, carol];
        await first.EventAsync("round", r => r.Number("round") == 3);

        first.Signal("TERM");
        Assert.Equal(ExitCode.Interrupted, (await first.EndAsync()).ExitCode);
        int committed = first.Events("round").Length;
        Assert.Empty(first.Events("aborted"));
        foreach (var node in nodes)
        {
            Assert.Equal("stopped on request", (await node.EventAsync("suspended")).Text("reason"));
        }

        using var second = Server(port, job);
        foreach (var node in nodes)
        {
            await node.EndAsync().SucceededAsync();
        }

        Assert.Equal(ExitCode.Success, (await second.EndAsync()).ExitCode);
        Assert.Equal(40, committed + second.Events("round").Length);
        Assert.All(second.Events("round"), r => Assert.Equal(3, r.Number("intersection")));

        var report = RunReport.Read(Folder["run", "report.json"])!;
        Assert.Equal((true, "40 rounds committed", "40"), (report.Succeeded, report.Reason, report.Job["rounds"]));
        Assert.Equal(first.Events("round").Concat(second.Events("round")).Select(r => (ulong)r["round"]!), report.Rounds.Select(r => r.Round));
        Assert.Equal(Assert.Single(second.Events("finished")).Text("checkpoint"), report.Checkpoint);
    }

    private Started Server(int port, string[] job) => Demofl.StartProcess($"server --json --start-or-resume --port {port}", ["--folder", Folder["run"], .. job]);

    private RunningProgram Node(int port, string name, int index) => Demofl.Start(
        "node --json --server", $"http://127.0.0.1:{port}", "--name", name, "--data", Small.Data, "--keys", Folder["keys"], "--parts", "3", "--index", $"{index}");
}
