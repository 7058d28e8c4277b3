using DemoFl.Chaos.Oracle;

namespace DemoFl.Chaos.Processes;

/// <summary>A server and nodes as processes of their own.</summary>
internal sealed class ProcessFederation : ProcessGroup
{
    /// <summary>The name of the server's process.</summary>
    public const string Server = "server";

    private ProcessFederation(Workshop workshop, FederationPlan plan)
        : base(workshop, plan, Server) => (Port, Audit) = (
            plan.Port == 0 ? Tests.ReservedPorts.ForRestarts() : plan.Port,
            new ModelAudit(plan.Exact ? new ExactModel(plan.Dimension, plan.Clips) : null));

    /// <summary>What has been seen of the committed rounds so far.</summary>
    public ModelAudit Audit { get; }

    /// <summary>Where the server listens, once it has said so.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>The server's port: the plan's, or the one that its first life was given.</summary>
    public int Port { get; private set; }

    /// <summary>The server's run folder.</summary>
    public string RunFolder => Plan.RunFolder ?? Path.Combine(Folder, "run");

    /// <summary>The file that lists the server and all nodes.</summary>
    public string RosterFile => Identities.RosterFile;

    /// <summary>Makes keys and folders and starts the trainer; no process yet.</summary>
    public static async Task<ProcessFederation> PrepareAsync(Workshop workshop, FederationPlan plan)
    {
        var federation = new ProcessFederation(workshop, plan);
        await federation.StartTrainerAsync();
        return federation;
    }

    /// <summary>A federation whose server and nodes all run.</summary>
    public static async Task<ProcessFederation> StartAsync(Workshop workshop, FederationPlan plan, CancellationToken cancellation)
    {
        var federation = await PrepareAsync(workshop, plan);
        try
        {
            await federation.StartServerAsync(cancellation);
            federation.StartNodes(federation.Nodes);
            return federation;
        }
        catch
        {
            await federation.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the server, or starts it again on the same port, with the same key and <c>--resume</c>; returns when it listens.</summary>
    /// <exception cref="ChaosException">It does not listen within the patience.</exception>
    public async Task StartServerAsync(CancellationToken cancellation)
    {
        int from = Events.Now;
        var process = LaunchServer();
        var listening = Events.WaitAsync(from, e => e.IsOfServer && e.Kind == "listening", "the server listens", cancellation);
        if (await Task.WhenAny(listening, process.Completion) != listening)
        {
            throw new ChaosException($"The server ended with code {await process.Completion}: {process.Errors}");
        }

        Address = new Uri((await listening).Text("address"));
        Port = Address.Port;
    }

    /// <summary>Likewise, and waits for nothing.</summary>
    public ChaosProcess LaunchServer() =>
        Begin(Server, FederationCommand.OfServer(this, Identities, resumes: File.Exists(Path.Combine(RunFolder, "journal"))));

    /// <summary>Starts nodes that do not run, with the keys that they have always had.</summary>
    public void StartNodes(params IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            Begin(name, FederationCommand.OfNode(this, Identities, name, Plan.RouteOf(name, Address)));
        }
    }

    /// <summary>Waits for an event of the server's.</summary>
    public Task<ChaosEvent> ServerSaysAsync(int from, string kind, CancellationToken cancellation, Func<ChaosEvent, bool>? predicate = null) =>
        Events.WaitAsync(from, e => e.IsOfServer && e.Kind == kind && predicate?.Invoke(e) != false, $"the server says {kind}", cancellation);

    /// <summary>What every check begins with: the journal, the checkpoints and the events against the oracle.</summary>
    public FederationFacts Facts() => FederationFacts.Read(this);
}
