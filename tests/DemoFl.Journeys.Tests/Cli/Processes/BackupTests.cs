namespace DemoFl.Cli.Tests.Processes;

/// <summary>Backups of real runs, taken and restored by the program.</summary>
[Slow]
public sealed class BackupTests : FolderTests
{
    /// <summary>Rounds of some seconds, which a stalled machine does not miss, and nobody misses a node that stands still.</summary>
    private static string[] Job => Small.Job("model=mlp:64", "rounds=2", "epochs=600", "batch=1", "heartbeat=30s");

    private string Backup => Folder["backup.tar"];

    [LinuxFact]
    public async Task Backup_WhileTheServerRunsARound_RestoresToARunThatComesToItsEnd()
    {
        string run;
        using (var server = Demofl.StartProcess("server --json --port 0", ["--folder", Folder["run"], .. Job]))
        {
            var listening = await server.EventAsync("listening");
            run = listening.Text("run");
            Started[] nodes = [.. Enumerable.Range(0, 3).Select(i => Small.ThirdProcess(Folder, listening.Text("address"), i))];
            try
            {
                await server.EventAsync("roundStarted", e => e.Number("round") == 2);
                Array.ForEach(nodes, n => n.Signal("STOP"));

                var taken = await FactsAsync("backup create --json", Folder["run"], Backup);
                Assert.Equal((run, 1, 2), (taken.Text("run"), taken.Number("committedRounds"), taken.Number("round")));
                Assert.DoesNotContain(server.Events("round"), e => e.Number("round") > 1);
            }
            finally
            {
                Array.ForEach(nodes, n => n.Dispose());
            }
        }

        var restored = await FactsAsync("backup restore --json", Backup, Folder["restored"]);
        Assert.NotEqual(run, restored.Text("newRun"));
        Assert.Equal(
            await File.ReadAllBytesAsync(Folder["run", "checkpoints", "round-000001.safetensors"]),
            await File.ReadAllBytesAsync(Folder["restored", "checkpoints", "round-000001.safetensors"]));
        Assert.DoesNotContain(Directory.EnumerateFiles(Folder["restored"]), f => f.EndsWith(".key", StringComparison.Ordinal));

        string output = await Demofl.RunAsync("run --resume --json", ["--folder", Folder["restored"], .. Job]).SucceededAsync();
        JsonObject[] lines = [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => JsonNode.Parse(l)!.AsObject())];
        Assert.Equal(restored.Text("newRun"), Assert.Single(lines, l => l.Text("event") == "listening").Text("run"));
        Assert.Equal([3], lines.Where(l => l.Text("event") == "round").Select(l => l.Number("round")));

        var end = await FactsAsync("backup create --json", Folder["restored"], Folder["end.tar"]);
        Assert.Equal((restored.Text("newRun"), 2, 3), (end.Text("run"), end.Number("committedRounds"), end.Number("round")));
    }

    private static async Task<JsonObject> FactsAsync(string line, params string[] more)
    {
        string output = await Demofl.RunAsync(line, more).SucceededAsync();
        return JsonNode.Parse(output)!.AsObject();
    }
}
