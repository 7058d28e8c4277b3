using System.Collections.Concurrent;
using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Training;

namespace DemoFl.Chaos.Processes;

/// <summary>A service with one job of default settings, and sites that stay. Each site has a trainer of its own.</summary>
internal sealed class ProcessService(Workshop workshop, FederationPlan plan) : ProcessGroup(workshop, plan, ProcessFederation.Server)
{
    private readonly int _port = Tests.ReservedPorts.ForRestarts();
    private readonly Dictionary<string, ChaosTrainer> _trainers = [];

    /// <summary>Every call of a trainer, with the hash of the model that it got.</summary>
    public ConcurrentQueue<(string Site, string Model)> Calls { get; } = new();

    /// <summary>The models that trainers got, by their hashes.</summary>
    public ConcurrentDictionary<string, float[]> Models { get; } = new();

    public string JobFolder => Path.Combine(ServiceFolder, "jobs", "0001");

    private string ServiceFolder => Path.Combine(Folder, "service");

    private Uri Address => new($"http://127.0.0.1:{_port}");

    private string[] Common => ["--roster", Identities.RosterFile, "--json", "--exit-with-input"];

    public async Task StartServerAsync(CancellationToken cancellation)
    {
        const string Name = ProcessFederation.Server;
        int from = Events.Now;
        Begin(
            Name,
            ["server", "--service", "--port", $"{_port}", "--folder", ServiceFolder, "--key", Identities.KeyFileOfServer(Name), .. Common]
        );
        await Events.WaitAsync(from, e => e.IsOfServer && e.Kind == "listening", "the service listens", cancellation);
    }

    public async Task StartTrainerAsync(string site, TimeSpan pace)
    {
        string socket = Path.Combine(Folder, $"{site}.sock");
        File.Delete(socket);
        var trainer = _trainers[site] = await ChaosTrainer.StartAsync(socket);
        trainer.Pace = pace;
        trainer.Began += (party, model) =>
        {
            string hash = ExactModel.HashOf(model);
            Models[hash] = model;
            Calls.Enqueue((party, hash));
        };
    }

    public ValueTask StopTrainerAsync(string site) => _trainers[site].DisposeAsync();

    public void StartNode(string site)
    {
        string server = Plan.RouteOf(site, Address).ToString();
        Begin(
            site,
            [
                "node",
                "--stay",
                "--train-unasked",
                "--dither=none",
                "--server",
                server,
                "--name",
                site,
                "--keys",
                KeyFolder,
                "--trainer",
                _trainers[site].Address,
                .. Common,
            ]
        );
    }

    /// <summary>Submits the job. The process ends with it.</summary>
    public ChaosProcess Submit()
    {
        string[] job = ["model=external", $"start={StartFile}", "evaluate=false", $"parties={Plan.Nodes}", $"rounds={Plan.Rounds}"];
        string[] access = ["--server", $"{Address}", "--token-file", Path.Combine(ServiceFolder, "admin.token")];
        return Begin("analyst", ["job", "submit", "--wait", .. access, .. job.SelectMany(setting => new[] { "--set", setting })]);
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var trainer in _trainers.Values)
        {
            await trainer.DisposeAsync();
        }

        await base.DisposeAsync();
    }
}
