namespace DemoFl.Chaos.Processes;

/// <summary>
/// A federation that is set up and changed as its users would: by a federation file, requests and kits, with one folder for each
/// participant. Every process starts from its configuration file.
/// </summary>
internal sealed class ProcessConsortium(Workshop workshop, FederationPlan plan) : ProcessGroup(workshop, plan)
{
    private const string Person = "ada";

    private readonly Dictionary<string, (int Port, int ClusterPort)> _ports = [];
    private int _commands;

    private string Office => HomeOf("office");

    public string HomeOf(string name) => Directory.CreateDirectory(Path.Combine(Folder, "homes", name)).FullName;

    public string UrlOf(string server) => $"https://localhost:{_ports[server].Port}";

    public string JobFolderOf(string server) => Path.Combine(HomeOf(server), "run", "jobs", "0001");

    /// <summary>Starts the trainer, and enrols the analyst with the first servers and sites.</summary>
    public async Task FoundAsync(string[] servers, string[] sites, CancellationToken cancellation)
    {
        await StartTrainerAsync();
        await RequestAsync("person", Person, cancellation);
        await ChangeAsync(servers, sites, cancellation);
        await InstallAsync(Person, cancellation);
    }

    /// <summary>Makes these the members: newcomers send requests, the organiser issues, and newcomers install and start.</summary>
    public async Task ChangeAsync(string[] servers, string[] sites, CancellationToken cancellation)
    {
        string[] newcomers = [.. servers.Concat(sites).Except(_ports.Keys)];
        foreach (string name in newcomers)
        {
            await RequestAsync(servers.Contains(name) ? "server" : "site", name, cancellation);
            _ports[name] = (Tests.ReservedPorts.ForRestarts(), Tests.ReservedPorts.ForRestarts());
        }

        string file = Path.Combine(Office, "federation.yaml");
        var lines = servers.Select(s => $"  {s}: {{host: localhost, port: {_ports[s].Port}, cluster-port: {_ports[s].ClusterPort}}}\n");
        await File.WriteAllTextAsync(
            file,
            $"name: chaos\nsites: [{string.Join(", ", sites)}]\npeople: {{{Person}: analyst}}\nservers:\n{string.Concat(lines)}",
            cancellation
        );
        await RunAsync(cancellation, "kit", "issue", file);
        foreach (string name in newcomers)
        {
            await InstallAsync(name, cancellation);
            Start(name);
        }
    }

    /// <summary>Starts a server or site, also a removed one, from the kit that it installed.</summary>
    public ChaosProcess Start(string name)
    {
        string server = Path.Combine(HomeOf(name), "server.yaml"),
            node = Path.Combine(HomeOf(name), "node.yaml");
        if (File.Exists(server))
        {
            return Begin(name, ["server", "--config", server, "--json", "--exit-with-input"]);
        }

        // The owner names its data, as the kit asks.
        File.WriteAllText(node, File.ReadAllText(node).Replace("data: data.csv", $"trainer: {Trainer.Address}", StringComparison.Ordinal));
        string[] consent = ["--train-unasked", "--allow-continue"];
        return Begin(name, ["node", "--config", node, "--json", "--exit-with-input", "--dither=none", .. consent]);
    }

    /// <summary>Runs a command to its end. The analyst's profile is the default one.</summary>
    /// <exception cref="ChaosException">The command fails.</exception>
    public async Task RunAsync(CancellationToken cancellation, params string[] arguments)
    {
        var process = Begin($"command-{++_commands}", arguments);
        if (await process.Completion.WaitAsync(cancellation) is not 0 and var code)
        {
            throw new ChaosException($"demofl {string.Join(' ', arguments)} ended with code {code}: {process.Errors}");
        }
    }

    protected override Launch LaunchOf(string name) =>
        new()
        {
            Environment = new Dictionary<string, string> { ["XDG_CONFIG_HOME"] = HomeOf(Person), ["DEMOFL_PROFILE"] = "" },
        };

    private async Task RequestAsync(string kind, string name, CancellationToken cancellation)
    {
        await RunAsync(cancellation, "kit", "request", kind, name, "--folder", HomeOf(name));
        File.Copy(Path.Combine(HomeOf(name), $"{name}.request"), Path.Combine(Office, $"{name}.request"));
    }

    private Task InstallAsync(string name, CancellationToken cancellation) =>
        RunAsync(cancellation, "kit", "install", Path.Combine(Office, "kits", $"{name}.kit"), "--folder", HomeOf(name));
}
