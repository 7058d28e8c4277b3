using DemoFl.Chaos.Training;

namespace DemoFl.Chaos.Processes;

/// <summary>
/// Processes that train together, that a scenario kills, freezes and starts again one by one. A process keeps its name, key and place through all its lives.
/// Disposing it ends every process and removes its folder. One call at a time; events arrive at any.
/// </summary>
internal abstract class ProcessGroup : IAsyncDisposable
{
    private readonly Workshop _workshop;
    private readonly Dictionary<string, ChaosProcess> _processes = [];
    private readonly List<ChaosProcess> _ended = [];
    private readonly LeaderView _leaders;
    private bool _succeeded;

    protected ProcessGroup(Workshop workshop, FederationPlan plan, params IEnumerable<string> servers)
    {
        (_workshop, Plan, Events) = (workshop, plan, new EventLog(workshop.Patience));
        Folder = Directory.CreateTempSubdirectory("demofl-chaos-").FullName;
        Nodes = [.. Enumerable.Range(1, plan.Nodes).Select(i => $"node-{i}")];
        Identities = FederationIdentities.Make(Folder, Nodes, servers, plan.Spares);
        GridUpdates.SaveStart(StartFile, plan.Dimension);
        _leaders = new LeaderView(NameOf);
        Events.Happened += _leaders.On;
    }

    public FederationPlan Plan { get; }

    /// <summary>The parties in the sum of a round that lacks one node: all others, or the other of two groups.</summary>
    public int SummedWithoutOne => Plan.Continues ? Nodes.Count - 1 : Nodes.Count / 2;

    public EventLog Events { get; }

    /// <summary>The names of all nodes, whether they run or not.</summary>
    public IReadOnlyList<string> Nodes { get; }

    /// <summary>What trains for every node, in this process.</summary>
    public ChaosTrainer Trainer { get; private set; } = null!;

    /// <summary>The first model's file, where the chaos trainer trains.</summary>
    public string StartFile => Path.Combine(Folder, "start.safetensors");

    /// <summary>Folder of the nodes' keys and records.</summary>
    public string KeyFolder => Identities.KeyFolder;

    /// <summary>The leaders' names by slot, as the coordinator last said; empty before it has.</summary>
    public IReadOnlyList<string> Leaders => _leaders.Names;

    /// <summary>The nodes that do not lead.</summary>
    public IEnumerable<string> Followers => Nodes.Except(Leaders);

    protected string Folder { get; }

    protected FederationIdentities Identities { get; }

    /// <summary>The running process of a name.</summary>
    /// <exception cref="ChaosException">There is none.</exception>
    public ChaosProcess Of(string name) => _processes.GetValueOrDefault(name) ?? throw new ChaosException($"{name} does not run.");

    /// <summary>Whether a process of that name was started and not killed since.</summary>
    public bool Runs(string name) => _processes.ContainsKey(name);

    /// <summary>What ended by itself, and what it said last; empty when nothing did.</summary>
    public string Fallen => string.Join("; ", _processes.Values
        .Where(p => p.Completion.IsCompletedSuccessfully && p.Completion.Result != 0)
        .Select(p => $"{p.Name} ended with code {p.Completion.Result}: {p.Errors.Split('\n')[^1]}"));

    /// <summary>SIGKILL to each, one right after the other; returns when all have ended.</summary>
    public async Task KillAsync(params IEnumerable<string> names)
    {
        ChaosProcess[] killed = [.. names.Select(Of)];
        Array.ForEach(killed, p => p.Kill());
        await Task.WhenAll(killed.Select(p => p.Completion));
        foreach (var process in killed)
        {
            _processes.Remove(process.Name);
            _ended.Add(process);
        }
    }

    /// <summary>SIGSTOP.</summary>
    public void Freeze(string name) => Of(name).Freeze();

    /// <summary>SIGCONT.</summary>
    public void Continue(string name) => Of(name).Continue();

    /// <summary>The name of a node, by the id that events call it by; the id itself where nobody is called that.</summary>
    public string NameOf(string id) => Identities.NameOf(id);

    /// <summary>
    /// Holds a round open while all these nodes train, or without names all nodes: returns its number when they do.
    /// <see cref="ChaosTrainer.Release"/> lets it go on.
    /// </summary>
    public async Task<ulong> HoldTrainingAsync(CancellationToken cancellation, params IReadOnlyCollection<string> nodes)
    {
        var held = nodes.Count > 0 ? nodes : Nodes;
        HoldNextRounds(held);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(_workshop.Patience);
        try
        {
            return await Trainer.HeldAsync(held, deadline.Token);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new ChaosException($"{string.Join(", ", held)} did not train in one round within {_workshop.Patience.TotalSeconds:0} s.", e);
        }
    }

    /// <summary>Has the training of these nodes last, from a round on that is not open yet. All nodes without names.</summary>
    public void HoldNextRounds(params IReadOnlyCollection<string> nodes)
    {
        // Not the round that is open, of which some may have trained, nor the next, which may be opened at this moment.
        ulong newest = Events.All.Where(e => e.IsOpening).Max(e => e.Round) ?? 0;
        Trainer.Hold(newest + 2, nodes.Count > 0 ? nodes : Nodes);
    }

    /// <summary>Waits for the next committed round, from a number on, whose event is at or after an index.</summary>
    public Task<ChaosEvent> CommitAsync(int from, CancellationToken cancellation, ulong round = 0) =>
        Events.WaitAsync(from, e => e.IsCommitFrom(round), $"round {round} or a later one is committed", cancellation);

    /// <summary>Likewise, for one that all nodes are in.</summary>
    public Task<ChaosEvent> WholeCommitAsync(int from, CancellationToken cancellation, ulong round = 0) => Events.WaitAsync(
        from, e => e.IsCommitFrom(round) && (int?)e.Line["intersection"] == Nodes.Count, $"round {round} or a later one, of all nodes, is committed", cancellation);

    /// <summary>Says whether the folder is of no more interest.</summary>
    public void Succeeded(bool all = true) => _succeeded = all;

    public virtual async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.Values)
        {
            process.Kill();
        }

        await Task.WhenAll(_processes.Values.Select(p => p.Completion));
        foreach (var process in _processes.Values.Concat(_ended))
        {
            process.Dispose();
        }

        if (Trainer is not null)
        {
            await Trainer.DisposeAsync();
        }

        if (!_succeeded && _workshop.KeepsFailures)
        {
            await File.WriteAllLinesAsync(Path.Combine(Folder, "events"), Events.All.Select(e => e.ToString()));
            await File.WriteAllLinesAsync(
                Path.Combine(Folder, "errors"), _ended.Concat(_processes.Values).Select(p => $"{p.Name}/{p.Life}\n{p.Errors}\n"));
            _workshop.Tell($"kept for a look: {Folder}");
            return;
        }

        Directory.Delete(Folder, recursive: true);
    }

    protected async Task StartTrainerAsync() => Trainer = await ChaosTrainer.StartAsync(Path.Combine(Folder, "trainer.sock"));

    protected virtual Launch LaunchOf(string name) => Plan.LaunchOf(name);

    protected ChaosProcess Begin(string name, IEnumerable<string> arguments)
    {
        if (Runs(name))
        {
            throw new ChaosException($"{name} runs already.");
        }

        int life = _ended.Count(p => p.Name == name) + 1;
        var command = Workshop.CommandOf(LaunchOf(name).Program ?? _workshop.Program);
        return _processes[name] = ChaosProcess.Start(name, life, LaunchOf(name), [.. command, .. arguments], Events);
    }
}
