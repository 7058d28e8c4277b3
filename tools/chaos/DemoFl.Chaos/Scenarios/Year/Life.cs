namespace DemoFl.Chaos.Scenarios.Year;

/// <summary>
/// The incidents and operator actions in one year of a three-server federation. None of them restarts a process that should recover by
/// itself. Not thread-safe.
/// </summary>
/// <param name="cluster">The federation.</param>
/// <param name="manager">Restarts processes that exit.</param>
/// <param name="authority">The CA that issues the TLS certificates.</param>
/// <param name="clocks">Each process's clock; null if clock skew cannot be injected on this machine.</param>
/// <param name="validFor">The certificates' lifetime.</param>
internal sealed class Life(
    ProcessCluster cluster,
    ServiceManager manager,
    TestAuthority authority,
    IReadOnlyDictionary<string, FakeClock>? clocks,
    TimeSpan validFor
)
{
    /// <summary>The minimum federation size: one more than the leaders and k_min require.</summary>
    private const int FewestMembers = 5;

    private static readonly TimeSpan Wrong = TimeSpan.FromHours(6);

    private readonly List<string> _members = [.. cluster.Nodes];
    private DateTimeOffset _renewal = DateTimeOffset.UtcNow + (validFor / 2);
    private int _turn;

    public IReadOnlyList<string> Members => _members;

    /// <summary>The program that a process is started with from now on.</summary>
    public Dictionary<string, string> Programs { get; } = [];

    /// <summary>Automatic renewal of certificates at half their lifetime.</summary>
    public void Renew()
    {
        if (DateTimeOffset.UtcNow >= _renewal)
        {
            RenewAll();
        }
    }

    /// <summary>Replaces all certificates.</summary>
    public Task<string> RenewAsync()
    {
        RenewAll();
        return Task.FromResult("all certificates and their keys are renewed");
    }

    /// <summary>Removes all clock skew.</summary>
    public void SetClocksRight()
    {
        foreach (var clock in clocks?.Values.Where(c => c.Skew != TimeSpan.Zero) ?? [])
        {
            clock.Set(TimeSpan.Zero);
        }
    }

    /// <summary>Removes a node from the roster. It must be disconnected and stay out.</summary>
    public async Task<string> LeaveAsync(CancellationToken cancellation)
    {
        if (_members.Count == FewestMembers)
        {
            return await JoinAsync(cancellation);
        }

        string node = Next(_members);
        _members.Remove(node);
        manager.Left.Add(node);
        cluster.Admit(_members);
        await manager.WhileAsync(cluster.Of(node).Completion, cancellation);
        await cluster.KillAsync(node);
        return $"{node} leaves, and was out when its line was";
    }

    /// <summary>Adds a node to the roster and starts it.</summary>
    public async Task<string> JoinAsync(CancellationToken cancellation)
    {
        if (cluster.Nodes.Except(_members).FirstOrDefault() is not { } node)
        {
            return await LeaveAsync(cancellation);
        }

        int from = cluster.Events.Now;
        _members.Add(node);
        manager.Left.Remove(node);
        cluster.Admit(_members);
        await manager.StartAsync(node, cancellation);
        await manager.WhileAsync(
            cluster.Events.WaitAsync(from, e => e.Source == node && e.Kind == "roundJoined", $"{node} takes part", cancellation),
            cancellation
        );
        return $"{node} joins";
    }

    /// <summary>Crashes and restarts one machine.</summary>
    public async Task<string> LoseMachineAsync(IReadOnlyList<string> among, CancellationToken cancellation)
    {
        string name = Next(among);
        await cluster.KillAsync(name);
        await BackAsync(name, cancellation);
        return $"the machine of {name} dies and comes back";
    }

    /// <summary>A server's machine comes back with an empty disk.</summary>
    public async Task<string> LoseDiskAsync(CancellationToken cancellation)
    {
        string name = Next(cluster.Servers);
        await cluster.KillAsync(name);
        cluster.Empty(name);
        await BackAsync(name, cancellation);
        return $"{name} loses its disk";
    }

    /// <summary>Skews one clock by six hours for a week.</summary>
    public Task<string> SetClockAsync()
    {
        if (clocks is null)
        {
            return Task.FromResult("nothing happens: clocks cannot be made wrong here");
        }

        string name = Next([.. cluster.Servers, .. _members]);
        clocks[name].Set(_turn % 2 == 0 ? Wrong : -Wrong);
        return Task.FromResult($"the clock of {name} jumps by {(_turn % 2 == 0 ? "" : "-")}{Wrong.TotalHours:0} h");
    }

    /// <summary>Performs a rolling upgrade, servers first.</summary>
    public async Task<string> UpgradeAsync(string program, CancellationToken cancellation)
    {
        foreach (string name in cluster.Servers.Concat(_members))
        {
            Programs[name] = program;
            var process = cluster.Of(name);
            process.Stop();
            await process.Completion.WaitAsync(cancellation);
            await cluster.KillAsync(name);
            await BackAsync(name, cancellation);
        }

        return "servers and nodes are upgraded one by one";
    }

    private void RenewAll()
    {
        _renewal = DateTimeOffset.UtcNow + (validFor / 2);
        foreach (string server in cluster.Servers)
        {
            authority.IssueServer(validFor, server);
        }

        foreach (string node in cluster.Nodes)
        {
            authority.IssueNode(cluster.KeyFolder, node, validFor);
        }
    }

    /// <summary>Starts a process and waits until it has seen a round. Until then a server's journal may lack the latest commit.</summary>
    private async Task BackAsync(string name, CancellationToken cancellation)
    {
        int from = cluster.Events.Now;
        await manager.StartAsync(name, cancellation);
        await manager.WhileAsync(
            cluster.Events.WaitAsync(
                from,
                e => e.Source == name && e.Kind is "roundAgreed" or "roundEnded",
                $"{name} is back",
                cancellation
            ),
            cancellation
        );
    }

    private string Next(IReadOnlyList<string> among) => among[_turn++ % among.Count];
}
