namespace DemoFl.Measurements.Figures.Runs;

/// <summary>A run's folder and event log, which survives interruption.</summary>
internal sealed class RunFolder(string path)
{
    public string Path => path;

    /// <summary>Where the run's event lines are kept.</summary>
    public string Events => System.IO.Path.Combine(path, "events.jsonl");

    /// <summary>The newest checkpoint, or null.</summary>
    public string? NewestCheckpoint =>
        Directory.Exists(System.IO.Path.Combine(path, "checkpoints"))
            ? Directory.EnumerateFiles(System.IO.Path.Combine(path, "checkpoints"), "round-*.safetensors").Max(StringComparer.Ordinal)
            : null;

    /// <summary>The committed rounds so far, in order.</summary>
    public IReadOnlyList<ReportedRound> Rounds() =>
        File.Exists(Events) ? [.. File.ReadLines(Events).Select(ReportedRound.Of).OfType<ReportedRound>()] : [];

    /// <summary>Runs a job by <c>demofl run</c>, from its first round to its end.</summary>
    /// <param name="data">The job's data.</param>
    /// <param name="job">The other settings.</param>
    /// <param name="told">Called for every committed round.</param>
    /// <param name="cancellation">Stops the run gracefully.</param>
    /// <exception cref="MeasurementException">The run failed, or another process has locked it.</exception>
    public async Task RunAsync(
        string data,
        IReadOnlyDictionary<string, string> job,
        Action<ReportedRound> told,
        CancellationToken cancellation
    )
    {
        using var own = Begin();
        await using var events = new StreamWriter(Events) { AutoFlush = true };
        string[] plain = job["layout"] == "plain" ? ["--allow-plain"] : [];
        await Demofl.RunAsync(
            ["run", "--folder", path, "--json", "--set", $"data={data}", .. SettingsOf(job), .. plain],
            TakeAsync,
            cancellation
        );

        Task TakeAsync(string line)
        {
            if (ReportedRound.Of(line) is { } round)
                told(round);
            return events.WriteLineAsync(line);
        }
    }

    /// <summary>A job's settings as arguments.</summary>
    public static IEnumerable<string> SettingsOf(IReadOnlyDictionary<string, string> job) =>
        job.SelectMany(s => new[] { "--set", $"{s.Key}={s.Value}" });

    /// <summary>
    /// Clears the folder for a fresh run. An interrupted run is not resumed: its aborted round consumes a round number, which would change
    /// all later sampling and shuffling relative to the runs it is compared with.
    /// </summary>
    /// <returns>An exclusive lock on the folder.</returns>
    /// <exception cref="MeasurementException">Another process holds the lock.</exception>
    public IDisposable Begin()
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        FileStream taken;
        try
        {
            taken = new FileStream(
                path + ".lock",
                FileMode.OpenOrCreate,
                FileAccess.Write,
                FileShare.None,
                bufferSize: 1,
                FileOptions.DeleteOnClose
            );
        }
        catch (IOException)
        {
            throw new MeasurementException($"Another scripts/bench figures is at {path}. Wait for it, or stop it.");
        }

        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }

        Directory.CreateDirectory(path);
        return taken;
    }
}
