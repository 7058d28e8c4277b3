using System.Text.Json.Nodes;
using DemoFl.Identity;
using DemoFl.Measurements.Figures.Runs;
using DemoFl.Tests;

namespace DemoFl.Measurements.Figures.WithoutServer;

/// <summary>One run of <c>demofl institution</c>, a process each, on this machine.</summary>
internal sealed class InstitutionProcesses(RunFolder folder)
{
    private readonly AgreedRounds _rounds = new();

    /// <summary>Runs a job from its first round to its end.</summary>
    /// <param name="data">The job's data, and what is dealt out to the institutions as <c>demofl run</c> does.</param>
    /// <param name="job">The other settings.</param>
    /// <param name="cancellation">Stops the run in order.</param>
    /// <exception cref="MeasurementException">The run failed, the institutions do not have the same models, or another process is at it.</exception>
    public async Task<IReadOnlyList<JudgedRound>> RunAsync(string data, IReadOnlyDictionary<string, string> job, CancellationToken cancellation)
    {
        using var own = folder.Begin();

        // What a party draws follows from its name, too: these are the names that `demofl run` gives.
        string[] names = [.. Enumerable.Range(1, InstitutionsExperiment.Parties).Select(i => $"node-{i:D3}")];
        using var ports = new ReservedPorts(names.Length);
        foreach (string name in names)
        {
            using var key = IdentityKey.LoadOrCreate(PathOf($"{name}.key"));
            Roster.Empty.With(new RosterEntry(name, key.PublicKey)).Save(PathOf($"{name}.pub"));
        }

        await Demofl.RunAsync(
            ["keys", "peers", "--run", "figures", "--out", PathOf("peers.yaml"), .. names.Select((n, i) => $"{PathOf($"{n}.pub")}=https://127.0.0.1:{ports[i]}")],
            _ => Task.CompletedTask, cancellation);
        using var together = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await Task.WhenAll(names.Select((name, i) => RunOneAsync(name, [.. Arguments(name, i, data, job)], together)));
        return _rounds.All;
    }

    /// <summary>Where one fails, the others are stopped.</summary>
    private async Task RunOneAsync(string name, string[] arguments, CancellationTokenSource together)
    {
        try
        {
            await using var events = new StreamWriter(PathOf($"{name}.jsonl")) { AutoFlush = true };
            await Demofl.RunAsync(arguments, TakeAsync, together.Token);

            Task TakeAsync(string line)
            {
                _rounds.Take(JsonNode.Parse(line)!);
                return events.WriteLineAsync(line);
            }
        }
        catch (MeasurementException)
        {
            await together.CancelAsync();
            throw;
        }
    }

    private IEnumerable<string> Arguments(string name, int index, string data, IReadOnlyDictionary<string, string> job) =>
    [
        "institution", "--peers", PathOf("peers.yaml"), "--name", name, "--keys", folder.Path, "--folder", PathOf(name), "--listen", "127.0.0.1", "--no-log", "--json", "--exit-with-input",
        "--data", data, "--partition", job["partition"], "--parts", job["parties"], "--index", $"{index}", "--partition-seed", job["seed"],
        "--set", $"data={data}", .. RunFolder.SettingsOf(job),
    ];

    private string PathOf(string name) => Path.Combine(folder.Path, name);
}
