using DemoFl.Chaos.Oracle;

namespace DemoFl.Chaos.Processes;

/// <summary>
/// A replicated server cluster and its nodes, as separate processes. All connections pass through fault-injecting proxies, and no port is
/// fixed in advance.
/// </summary>
internal sealed class ProcessCluster : ProcessGroup
{
    private const ulong RoundsToWarmUp = 20;

    private readonly TcpFaultProxy[] _doors;

    private ProcessCluster(Workshop workshop, FederationPlan plan, string[] servers)
        : base(workshop, plan, servers)
    {
        Servers = servers;
        Ways = new Streets(servers.Length);
        Audit = new ClusterAudit(plan.Dimension, Nodes, servers);
        _doors = [.. servers.Select(_ => TcpFaultProxy.Start(Streets.Nowhere))];
        Events.Happened += happened =>
        {
            if (happened.Kind == "listening")
            {
                Ways.Lead(PlaceOf(happened.Source), new Uri(happened.Text("cluster")).Port);
                _doors[PlaceOf(happened.Source)].Target = new(Streets.Nowhere.Address, new Uri(happened.Text("address")).Port);
            }
        };
        foreach (string name in servers)
        {
            WritePeersFile(name);
        }
    }

    /// <summary>The names of all servers, whether they run or not.</summary>
    public IReadOnlyList<string> Servers { get; }

    /// <summary>The number of simultaneous server failures that the cluster tolerates.</summary>
    public int Minority => (Servers.Count - 1) / 2;

    /// <summary>The proxies between each pair of servers.</summary>
    public Streets Ways { get; }

    /// <summary>The audit of the committed rounds so far.</summary>
    public ClusterAudit Audit { get; }

    /// <summary>The coordinator according to most running servers.</summary>
    /// <exception cref="ChaosException">No server knows of a coordinator.</exception>
    public string Coordinator
    {
        get
        {
            var reports = Events.All.Where(e => e.Kind == "follows" && IsOfRunningProcess(e));
            var opinions = reports.GroupBy(e => e.Source).Select(ofServer => ofServer.Last().Text("coordinator"));
            var majority = opinions.GroupBy(coordinator => coordinator).MaxBy(followers => followers.Count());
            return majority?.Key ?? throw new ChaosException("Nobody knows of a coordinator.");
        }
    }

    /// <summary>Starts all servers and nodes, and waits for a committed round with all nodes.</summary>
    /// <param name="workshop">The working environment.</param>
    /// <param name="plan">The federation's configuration.</param>
    /// <param name="servers">The number of servers.</param>
    /// <param name="cancellation">Aborts the start.</param>
    /// <param name="prepare">Prepares the cluster's folders before any process starts.</param>
    public static async Task<ProcessCluster> StartAsync(
        Workshop workshop,
        FederationPlan plan,
        int servers,
        CancellationToken cancellation,
        Action<ProcessCluster>? prepare = null
    )
    {
        var cluster = new ProcessCluster(workshop, plan, [.. Enumerable.Range(1, servers).Select(i => $"server-{i}")]);
        try
        {
            prepare?.Invoke(cluster);
            await cluster.StartTrainerAsync();
            await cluster.StartServersAsync(cancellation, cluster.Servers);
            foreach (string name in cluster.Nodes)
            {
                cluster.StartNode(name);
            }

            await cluster.WholeCommitAsync(0, cancellation);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits out the first rounds, which JIT compilation slows down.</summary>
    public Task WarmUpAsync(CancellationToken cancellation) => CommitAsync(0, cancellation, RoundsToWarmUp);

    /// <summary>Starts a stopped node.</summary>
    public void StartNode(string name) =>
        Begin(name, FederationCommand.OfNode(this, Identities, name, _doors.Select(d => new Uri($"{Plan.Scheme}://{d.Address}"))));

    /// <summary>Rewrites the roster to admit exactly these nodes.</summary>
    public void Admit(IReadOnlyCollection<string> nodes) => Identities.Admit(nodes);

    /// <summary>Resets all node-to-server connections, forcing reconnects.</summary>
    public void ResetNodes() => Array.ForEach(_doors, d => d.ResetAll());

    /// <summary>Starts stopped servers from their existing disks, and waits until they listen.</summary>
    /// <exception cref="ChaosException">A server does not listen before the timeout.</exception>
    public async Task StartServersAsync(CancellationToken cancellation, params IReadOnlyCollection<string> names)
    {
        int from = Events.Now;
        Audit.Look(RunFolderOf);
        foreach (string name in names)
        {
            Begin(name, FederationCommand.OfServer(this, Identities, name));
        }

        foreach (string name in names)
        {
            var process = Of(name);
            var listening = Events.WaitAsync(from, e => e.Source == name && e.Kind == "listening", $"{name} listens", cancellation);
            if (await Task.WhenAny(listening, process.Completion) != listening)
            {
                throw new ChaosException($"{name} ended with code {await process.Completion}: {process.Errors}");
            }

            await listening;
        }
    }

    /// <summary>Wipes the disks of stopped servers.</summary>
    public void Empty(params IEnumerable<string> names)
    {
        Audit.Look(RunFolderOf);
        foreach (string name in names)
        {
            Directory.Delete(RunFolderOf(name), recursive: true);
            Audit.Forget(name);
        }
    }

    /// <summary>Blackholes all traffic of these servers without closing connections.</summary>
    public void Silence(params IReadOnlyCollection<string> names)
    {
        Ways.Stall([.. names.Select(PlaceOf)]);
        foreach (string name in names)
        {
            _doors[PlaceOf(name)].Stall();
        }
    }

    /// <summary>Heals all partitions.</summary>
    public void Heal()
    {
        Ways.Heal();
        Array.ForEach(_doors, d => d.Heal());
    }

    /// <summary>A server's index in <see cref="Ways"/>.</summary>
    public int PlaceOf(string server) => Servers.TakeWhile(n => n != server).Count();

    /// <summary>Whether a server votes and acknowledges, by its own file.</summary>
    public bool Counts(string server) => DiskFile.Counts(AgreementOf(server), Identities.IdOf(server));

    /// <summary>A server's commit index.</summary>
    public ulong AgreedBy(string server) => AgreementFile.Read(AgreementOf(server)).Committed;

    /// <summary>A server's run folder.</summary>
    public string RunFolderOf(string server) => Path.Combine(Folder, "runs", server);

    public string PeersFileOf(string server) => Path.Combine(Folder, $"{server}.yaml");

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Ways.DisposeAsync();
        await Task.WhenAll(_doors.Select(d => d.DisposeAsync().AsTask()));
    }

    private string AgreementOf(string server) => Path.Combine(RunFolderOf(server), "cluster", "agreement");

    private bool IsOfRunningProcess(ChaosEvent happened) => Runs(happened.Source) && Of(happened.Source).Life == happened.Life;

    /// <summary>Writes a server's peers file: the shared names and keys, with its own proxy addresses.</summary>
    private void WritePeersFile(string name) =>
        File.WriteAllText(
            PeersFileOf(name),
            $"""
            run: chaos
            institutions:
            {string.Join('\n', Servers.Select(n => $"  - {n} {Ways.AddressOf(PlaceOf(name), PlaceOf(n))} {Identities.PublicKeyOf(n)}"))}

            """
        );
}
