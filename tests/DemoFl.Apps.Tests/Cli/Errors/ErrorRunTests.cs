namespace DemoFl.Cli.Tests.Errors;

/// <summary>Runs that fail on the way, from real processes: one line on standard error, and what was committed is kept.</summary>
[Slow]
public sealed class ErrorRunTests : FolderTests
{
    [Fact]
    public async Task Run_TrainingDiverges_NamesThePartyAndWhatToChange()
    {
        var (exitCode, output, error) = await Demofl.RunAsync(
            "run", ["--folder", Folder["run"], .. Small.Job("lr=100", "model=mlp:16,16,16", "epochs=20")]);
        ErrorTable.AssertSays(
            "The run failed: {n} rounds in a row were aborted, the last because {reason}; the last to sit out was {node}: its update or a figure is not "
            + "finite (NaN or infinite); lower lr, scale the features, or look for missing values in its data. "
            + "What it committed is kept in {folder}. A node reported: {detail}",
            exitCode, error);
        Assert.Matches(@"round \d+: node-00[123] \([0-9a-f]{8}\) sits out: its update or a figure is not finite", output);
        Assert.Matches(@"node-00[123]: making the update of round \d+ failed: training diverged in epoch \d+", output);
        Assert.Matches(@"Warning: node-00[123] was dropped from round", output);
    }

    [LinuxFact]
    public async Task Run_DiskFull_SaysSoAndGoesOnOnceThereIsRoom()
    {
        string[] job = ["--folder", Folder["run"], .. Small.Job("model=mlp:64", "rounds=2", "leaders=2", "processes=2")];
        using var full = Demofl.StartWithFileLimit(200, "run", job);
        var (exitCode, _, error) = await full.EndAsync();
        ErrorTable.AssertSays("The run in {folder} cannot continue: {reason}. Fix the cause and restart with --resume; committed rounds are kept.", exitCode, error);

        var resumed = await Demofl.RunAsync("run --resume", job);
        Assert.True(resumed.ExitCode == ExitCode.Success, resumed.Error);
    }

    [LinuxFact]
    public async Task Node_NobodyListens_KeepsTryingSaysSoAndCanBeInterrupted()
    {
        using var closed = new ReservedPorts(1);
        int port = closed[0];
        using var node = Demofl.StartProcess($"node --server http://127.0.0.1:{port} --name alice", ["--data", Bad.Grey, "--keys", Folder["keys"]]);
        string trying = await node.ErrorLineAsync(l => l.Contains("trying again", StringComparison.Ordinal));
        Assert.Matches($@"alice: http://127\.0\.0\.1:{port}/ does not answer \(.+\); trying again in \d\.\d s$", trying);
        node.Signal("INT");
        var (exitCode, _, error) = await node.EndAsync();
        ErrorTable.AssertSays("Interrupted.", exitCode, error.TrimEnd('\n').Split('\n')[^1]);
    }

    /// <summary>Before the first round there is nothing to lose, and the folder can still be resumed.</summary>
    [LinuxFact]
    public async Task Run_InterruptedBeforeItsFirstRound_ResumesToo()
    {
        using (var run = Demofl.StartProcess("run --json", ["--folder", Folder["run"], .. Small.Job("leaders=2", "processes=2")]))
        {
            await run.EventAsync("listening");
            run.Signal("INT");
            var (exitCode, _, error) = await run.EndAsync();
            Assert.True(exitCode == ExitCode.Interrupted, error);
            Assert.Empty(error);
        }

        var resumed = await Demofl.RunAsync("run --json --resume", ["--folder", Folder["run"], .. Small.Job("leaders=2", "processes=2")]);
        Assert.True(resumed.ExitCode == ExitCode.Success, resumed.Error);
    }
}
