using DemoFl.Diagnostics;
using DemoFl.Hosting.Runs;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Tests.Processes;

[Slow]
public sealed class SmallRunTests : FolderTests
{
    private static readonly string[] Names = ["north", "east", "south"];

    [LinuxFact]
    public async Task Run_SmallTables_StartsNoProcessAndStopsInOrder()
    {
        // With a fourth party, the run could continue after the first node has stopped.
        string[] parties = [.. Names.Append("west").Select(name => $"--party={name}={Table(name)}")];
        using var run = Demofl.StartProcess("run --json --set=model=mlp:4 --set=rounds=100000", ["--folder", Folder["run"], .. parties]);
        await run.EventAsync("round");

        Assert.Empty(Machine.ChildrenOf(run.Id));
        run.Signal("INT");
        var (exitCode, _, error) = await run.EndAsync();

        Assert.Equal((ExitCode.Interrupted, ""), (exitCode, error));
        Assert.Single(run.Events("finished"));
        Assert.Empty(run.Events("joined"));
        Assert.Empty(run.Events("nodeDied"));
    }

    [Fact]
    public async Task Run_ServerAndNodesReadOneDoubtfulTable_ReportsItsWarningOnce()
    {
        var rows = Enumerable.Range(0, 200).Select(i => $"here,{20 + (i % 61)},{1 + (i % 89)},a,{(i % 2 == 0 ? "true" : "false")}\n");
        string table = Folder.Write("all.csv", $"site,age,days,arm,died\n{string.Concat(rows)}Total,50,50,a,true\nhere,30,5,a,true\n");
        string schema = Folder.Write("schema.json", Hosts.SampleJobs.Schema);
        using var run = Demofl.Start(
            "run --json --set=model=mlp:4 --set=rounds=1 --set=heartbeat=10s",
            ["--folder", Folder["run"], $"--set=schema={schema}", $"--set=data={table}", .. Names.Select(name => $"--party={name}={table}")]
        );
        await run.EndAsync().SucceededAsync();

        var warnings = run.Events("warning").Select(line => line.Text("reason"));
        string warning = Assert.Single(warnings, text => text.Contains("Line 202", StringComparison.Ordinal));
        Assert.StartsWith($"{table}: ", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void FitsOneProcess_LargeTableSparesOrConsole_IsFalse()
    {
        var (job, parties) = LocalParties.Read(null, [], [.. Names.Select(Table)], [], Folder["run"]);
        var options = new RunOptions(Folder["run"], false, false, 2, 3, null, LogLevel.Warning) { Parties = parties };

        CommandContext.Current = new CommandContext { OwnsProcess = true };
        Assert.True(SmallRun.FitsOneProcess(job, options));
        Assert.False(SmallRun.FitsOneProcess(job, options with { Spares = 1 }));
        Assert.False(SmallRun.FitsOneProcess(job, options with { HttpPort = 0 }));
        using var table = File.OpenWrite(parties[0].Data);
        table.SetLength(10_000_000);
        Assert.True(SmallRun.FitsOneProcess(job, options));
        table.SetLength(SmallRun.MaxTableBytes);
        Assert.False(SmallRun.FitsOneProcess(job, options));
    }

    [Theory]
    [InlineData(SmallRun.MaxModelBytes, true)]
    [InlineData(SmallRun.MaxModelBytes + 1, false)]
    public void FitsOneProcess_StartModel_IsTrueUpToItsLimit(long bytes, bool fits)
    {
        string start = Folder["start.safetensors"];
        File.WriteAllBytes(start, new byte[bytes]);
        var (job, parties) = LocalParties.Read(null, ["parties=3", $"start={start}"], [], ["unix:trainer.sock"], Folder["run"]);
        var options = new RunOptions(Folder["run"], false, false, 2, 3, null, LogLevel.Warning) { Parties = parties };

        CommandContext.Current = new CommandContext { OwnsProcess = true };
        Assert.Equal(fits, SmallRun.FitsOneProcess(job, options));
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(SmallRun.MaxTrainers + 1, false)]
    public void FitsOneProcess_ManyTrainers_IsTrueUpToTheirLimit(int count, bool fits)
    {
        var (job, parties) = LocalParties.Read(null, [$"parties={count}", "model=softmax"], [], ["unix:trainer.sock"], Folder["run"]);
        var options = new RunOptions(Folder["run"], false, false, 2, 3, null, LogLevel.Warning) { Parties = parties };

        CommandContext.Current = new CommandContext { OwnsProcess = true };
        Assert.Equal(fits, SmallRun.FitsOneProcess(job, options));
    }

    [Fact]
    public async Task InProcessCommand_WarningOnAReusedThread_ReachesItsOwnCommand()
    {
        foreach (string name in Names)
        {
            using var command = new Hosting.Processes.InProcessCommand(name, WarnAsync, _ => { }, _ => { });
            command.Send(name);

            Assert.Equal(ExitCode.Refused, await command.Completion);
            Assert.Equal(name, command.Errors);
        }

        static async Task<int> WarnAsync()
        {
            string? line = await CommandContext.Current.Input.ReadLineAsync();
            await DemoFl.Learning.HeavyWork.OnThreadOfItsOwn(() => CommandContext.Current.Error.WriteLine(line));
            return ExitCode.Refused;
        }
    }

    [Fact]
    public async Task TransportWarmUp_Call_IsAnswered() => Assert.True(await TransportWarmUp.CallAsync());

    private string Table(string name) =>
        Folder.Write(
            $"{name}.csv",
            "x,y,label\n" + string.Concat(Enumerable.Range(0, 200).Select(i => $"{i % 17}.5,{i % 23}.25,{i % 2}\n"))
        );
}
