namespace DemoFl.Cli.Tests.Processes;

/// <summary>What a job says of its start, its server optimiser and its end, in a whole run of real processes.</summary>
[Slow]
public sealed class TrainingOptionTests : FolderTests
{
    [Fact]
    public async Task Run_FromAFileWithAdamAndATarget_EndsAtTheTargetAndNamesTheBestModel()
    {
        await RunAsync("first", "rounds=2");
        string start = Folder["first", "best.safetensors"];
        double before = Metadata(start, "accuracy");

        string[] settings = [$"start={start}", "server-optimizer=adam", "proximal=0.01", "rounds=30", $"stop-accuracy={before + 0.02}"];
        var report = await RunAsync("second", settings);
        var rows = report["rounds"]!.AsArray().Select(r => r!.AsObject()).ToArray();
        Assert.InRange(rows.Length, 1, 29);
        Assert.Contains("reached the target of", report.Text("reason"), StringComparison.Ordinal);
        Assert.All(rows.SkipLast(1), r => Assert.True(r["accuracy"]!.GetValue<double>() < before + 0.02));
        Assert.Equal((Folder["second", "best.safetensors"], rows.Length), (report.Text("best"), report.Number("bestRound")));
        Assert.Equal(Safetensors.Read(report.Text("checkpoint")).Values, Safetensors.Read(report.Text("best")).Values);
        Assert.Equal(Metadata(report.Text("best"), "accuracy"), rows[^1]["accuracy"]!.GetValue<double>());

        // The file is another model now, under the same name.
        File.Copy(report.Text("best"), start, overwrite: true);
        var resumed = await Demofl.RunAsync("run --json --resume", ["--folder", Folder["second"], .. Small.Job(settings)]);
        Assert.Equal(ExitCode.Success, resumed.ExitCode);

        // Without its own copy, as an earlier release left it, the run notices.
        Directory.Delete(Folder["second", "inputs"], recursive: true);
        resumed = await Demofl.RunAsync("run --json --resume", ["--folder", Folder["second"], .. Small.Job(settings)]);
        Assert.Equal(ExitCode.Usage, resumed.ExitCode);
        Assert.Contains("belongs to another job", resumed.Error, StringComparison.Ordinal);
    }

    private static double Metadata(string path, string key) =>
        double.Parse(Safetensors.Read(path).Metadata[key], System.Globalization.CultureInfo.InvariantCulture);

    private async Task<JsonObject> RunAsync(string folder, params string[] settings)
    {
        await Demofl.RunAsync("run --json", ["--folder", Folder[folder], .. Small.Job(settings)]).SucceededAsync();
        return JsonNode.Parse(await File.ReadAllTextAsync(Folder[folder, "report.json"]))!.AsObject();
    }
}
