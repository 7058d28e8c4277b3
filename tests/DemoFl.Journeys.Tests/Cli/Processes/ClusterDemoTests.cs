using System.Text.RegularExpressions;
using DemoFl.Lab.Demos;

namespace DemoFl.Cli.Tests.Processes;

[Slow]
public sealed partial class ClusterDemoTests : FolderTests
{
    /// <summary>Time for three servers and four nodes to start, lose two processes and readmit them.</summary>
    private static readonly TimeSpan Patience = 5 * Started.Patience;

    /// <summary>Training lasts long enough to kill both in mid-round, and the run long enough for both to rejoin.</summary>
    [Long]
    [LinuxFact]
    public async Task Demo_CoordinatorAndLeaderKilledAtOnce_FailsOverAndAllEndWithTheSameModel()
    {
        using var demo = Demofl.StartProcess(
            "demo --servers 3 --folder",
            [Folder["demo"], .. Small.Job("parties=4", "processes=4", "model=mlp:128", "epochs=60", "rounds=20")]
        );
        string output = await demo.EndAsync(Patience).SucceededAsync();

        var killed = Killed().Match(output);
        Assert.True(killed.Success, output);
        string victim = killed.Groups["server"].Value;
        Assert.NotEqual(victim, TookOver().Match(output).Groups["server"].Value);
        Assert.Contains($"{victim} has caught up", output, StringComparison.Ordinal);

        string[] models =
        [
            .. Enumerable
                .Range(1, 3)
                .Select(i => Directory.GetFiles(Folder["demo", $"server-{i}", "checkpoints"]).Max(StringComparer.Ordinal)!),
        ];
        Assert.Single(models.Select(Path.GetFileName).Distinct());
        Assert.Single(models.Select(m => Convert.ToHexString(File.ReadAllBytes(m))).Distinct());
    }

    [Fact]
    public async Task Scene_RunIsOverTooEarly_SaysWhatToDo()
    {
        await using var scene = new Scene();
        var refusal = await Assert.ThrowsAsync<CliException>(() => scene.WhenAsync(() => false, CancellationToken.None));
        Errors.ErrorTable.AssertSays(
            "The run was over before everything had been shown. Give it more rounds: --set rounds=N.",
            refusal.ExitCode,
            refusal.Message
        );
    }

    [GeneratedRegex(
        "In the middle of round [0-9]+, (?<server>server-[1-3]), which coordinates, and the process of node-[0-9]+, a leader, are killed",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Killed();

    [GeneratedRegex("(?<server>server-[1-3]) took over, [0-9.]+ s after the kill", RegexOptions.ExplicitCapture)]
    private static partial Regex TookOver();
}
