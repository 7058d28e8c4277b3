using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Tests;
using DemoFl.Wire;

namespace DemoFl.Measurements.Bench.LargeModels;

/// <summary>A federation of processes that trains a <see cref="PeriodicModel"/>. Fails unless every server ends with the oracle.</summary>
internal sealed class LargeModelRun(LargeModelCase plan) : IDisposable
{
    private static readonly TimeSpan SamplingPeriod = TimeSpan.FromMilliseconds(20);

    private readonly string _folder = Directory.CreateTempSubdirectory("demofl-large-").FullName;
    private readonly PeriodicModel _model = new(plan.Parameters, plan.Parties);
    private readonly CancellationTokenSource _failed = new();
    private readonly List<Task> _processes = [];

    /// <summary>The duration of each committed round.</summary>
    public ConcurrentQueue<double> Seconds { get; } = new();

    /// <summary>The peak anonymous memory of each process, in MB.</summary>
    public ConcurrentDictionary<string, double> Peaks { get; } = new();

    public async Task RunAsync()
    {
        _model.SaveStart(PathOf("start.safetensors"));
        await using var trainer = await new PeriodicTrainer(_model).ServeAsync(PathOf("trainer"));
        using var ports = new ReservedPorts(plan.Servers);
        string[] servers = [.. Enumerable.Range(1, plan.Servers).Select(i => $"server-{i}")];
        string[] nodes = [.. Enumerable.Range(1, plan.Parties).Select(i => $"node-{i}")];
        WriteKeys(servers, nodes, ports);
        var listening = Task.WhenAll(servers.Select(StartServerAsync));
        if (await Task.WhenAny([listening, .. _processes]) == listening)
        {
            string addresses = string.Join(',', await listening);
            string[] options = ["--keys", _folder, "--trainer", $"unix:{PathOf("trainer")}", "--allow-plain", "--dither=none", .. Common];
            _processes.AddRange(nodes.Select(name => WatchAsync(name, ["node", "--server", addresses, "--name", name, .. options])));
        }

        await Task.WhenAll(_processes);
        Array.ForEach(servers, RequireOracle);
        if (plan.IsBackedUp)
        {
            await WatchAsync("backup", ["backup", "create", PathOf(servers[0]), PathOf("backup.tar")]);
            Directory.Delete(PathOf(servers[0]), recursive: true);
            await WatchAsync("restore", ["backup", "restore", PathOf("backup.tar"), PathOf("restored")]);
            RequireOracle("restored");
        }
    }

    public void Dispose()
    {
        _failed.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string[] Common => ["--roster", PathOf("roster.txt"), "--json", "--exit-with-input"];

    private string PathOf(string name) => Path.Combine(_folder, name);

    private void RequireOracle(string run) =>
        _model.RequireMean(new CheckpointSeries(Path.Combine(PathOf(run), RunFiles.Checkpoints)).Newest!.Value.Path, plan.Rounds);

    private void WriteKeys(string[] servers, string[] nodes, ReservedPorts ports)
    {
        var roster = Roster.Empty;
        var peers = new List<Peer>();
        foreach (string name in servers.Concat(nodes))
        {
            using var key = IdentityKey.LoadOrCreate(PathOf($"{name}.key"));
            roster = roster.With(new RosterEntry(name, key.PublicKey, IsServer: servers.Contains(name)));
            if (servers.Contains(name))
            {
                peers.Add(new Peer(name, new Uri($"https://127.0.0.1:{ports[peers.Count]}"), key.PublicKey));
            }
        }

        roster.Save(PathOf("roster.txt"));
        if (plan.Servers > 1)
        {
            File.WriteAllText(PathOf("servers.yaml"), PeersFile.Format(new PeerList("large", [.. peers])));
        }
    }

    private Task<string> StartServerAsync(string name)
    {
        string job =
            $"model=external evaluate=false parties={plan.Parties} rounds={plan.Rounds} "
            + $"upload-deadline=600s close-deadline=600s {plan.Settings}";
        var settings = job.TrimEnd().Split(' ').Append($"start={PathOf("start.safetensors")}").SelectMany(s => new[] { "--set", s });
        string[] cluster = plan.Servers > 1 ? ["--cluster", PathOf("servers.yaml")] : [];
        string[] own = ["server", "--port", "0", "--folder", PathOf(name), "--key", PathOf($"{name}.key")];
        var address = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _processes.Add(WatchAsync(name, [.. own, .. cluster, .. Common, .. settings], OnLine));
        return address.Task;

        void OnLine(string line)
        {
            var happened = JsonNode.Parse(line)!;
            switch ((string?)happened["event"])
            {
                case "listening":
                    address.TrySetResult((string)happened["address"]!);
                    break;
                case "round":
                    Seconds.Enqueue((double)happened["seconds"]!);
                    break;
                case "aborted" or "refused" or "leaderLost":
                    Console.Error.WriteLine(line);
                    break;
            }
        }
    }

    /// <summary>Runs a process to its end, and stops the others if it fails.</summary>
    private async Task WatchAsync(string name, string[] arguments, Action<string>? onLine = null)
    {
        int id = 0;
        var running = Demofl.RunAsync(arguments, OnLineAsync, _failed.Token, process => id = process.Id);
        while (!await ChangeSignal.EndsWithinAsync(running, SamplingPeriod))
        {
            Peaks[name] = Math.Max(Peaks.GetValueOrDefault(name), AnonymousMegabytes(id));
        }

        await (running.IsFaulted ? _failed.CancelAsync() : Task.CompletedTask);
        await running;

        Task OnLineAsync(string line)
        {
            onLine?.Invoke(line);
            return Task.CompletedTask;
        }
    }

    /// <summary>Includes shared memory, so that a scratch file on tmpfs counts. 0 once the process has ended.</summary>
    private static double AnonymousMegabytes(int process)
    {
        try
        {
            double megabytes = 0;
            foreach (string line in File.ReadLines($"/proc/{process}/status"))
            {
                string[] words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
                if (words is ["RssAnon:" or "RssShmem:", var kib, _])
                {
                    megabytes += long.Parse(kib, CultureInfo.InvariantCulture) * 1024e-6;
                }
            }

            return megabytes;
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
