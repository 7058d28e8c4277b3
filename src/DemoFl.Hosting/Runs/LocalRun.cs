using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Processes;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// A whole federation on this machine: one server process and the job's node processes, with keys and a roster of their own in the run folder.
/// A <see cref="SmallRun"/> runs the same commands in this process. Leaves no process behind, however it ends.
/// </summary>
internal sealed class LocalRun(JobValues job, RunOptions options, IRunDisplay display)
{
    private static readonly TimeSpan ServerPatience = TimeSpan.FromSeconds(10);

    /// <summary>From so many nodes on, making their keys takes long enough to be mentioned.</summary>
    private const int Many = 200;

    internal const string ServerName = "server";

    private readonly TaskCompletionSource<string> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LocalIdentities _identities = new(job, options.Folder, ServerName);
    private readonly LocalLeaders _leaders = new(job, options);
    private readonly Lock _showing = new();
    private readonly List<ChildCommand> _nodes = [];
    private readonly StallWatchdog _standstill = new(job.Parties, TimeProvider.System);
    private NodeNames _names = NodeNames.None;
    private string[] _repeatable = [];
    private Func<string[], Task<int>>? _inProcess;
    private string? _lastRefusal;
    private string _reason = "";
    private string? _checkpoint;

    private FailureDetails Failures => LazyInitializer.EnsureInitialized(ref field, () => new FailureDetails(Say));

    public async Task<RunResult> ExecuteAsync(CancellationToken cancellation)
    {
        string report = Path.Combine(options.Folder, RunReport.FileName);
        if (options.Resume)
        {
            // The server would go on without it.
            RunReport.Read(report);
        }

        if (job.Parties >= Many)
        {
            Say(new RunLine.Preparing(job.Parties));
        }

        await using var trainers = new LocalTrainers(options, Console.Error, Failures.Warn);
        string? start = !options.Resume && job.Start == LocalParties.StartIn(options.Folder) ? job.Start : null;
        _identities.Parties = await trainers.StartAsync(options.Parties, start, cancellation);
        _inProcess = SmallRun.FitsOneProcess(job, options) ? options.InProcess : null;
        if (_inProcess is not null)
        {
            TransportWarmUp.Begin();
        }

        job = StartDefaults.Apply(job);
        _repeatable = RepeatableRun.Decide(job, options) ? [Flags.Repeatable] : [];
        _identities.Spares = _leaders.Spares;
        _names = _identities.Prepare();
        using var server = Start(ServerName, ServerArguments(), OnServerLine, Failures.OnServerLog);
        int exitCode;
        try
        {
            StartNodes();
            exitCode = await SuperviseAsync(server, trainers.Failure, cancellation);
        }
        finally
        {
            await server.StopAsync();
            await Task.WhenAll(_nodes.Select(n => n.StopAsync()));
            _nodes.ForEach(n => n.Dispose());
        }

        // The server has written it. What ended the run, this process may know better.
        var written = (RunReport.Read(report) ?? new RunReport { Job = job.Texts }).WithNotices(Failures.Warnings);
        return new RunResult(exitCode, written with { Succeeded = exitCode == ExitCode.Success, Reason = _reason, Checkpoint = _checkpoint }, options.Folder);
    }

    private async Task<int> SuperviseAsync(ChildCommand server, Task<CliException> trainerFailed, CancellationToken cancellation)
    {
        var interrupted = new TaskCompletionSource();
        await using var registration = cancellation.Register(() => interrupted.TrySetResult());
        if (await Task.WhenAny(_address.Task, server.Completion, interrupted.Task) == _address.Task)
        {
            string address = await _address.Task;
            _nodes.ForEach(node => node.Send(address));
            using var over = new CancellationTokenSource();
            var failed = FirstFailureAsync(over.Token);
            var standingStill = _standstill.WatchAsync(Say, LastComplaint, over.Token);
            var first = await Task.WhenAny(server.Completion, failed, interrupted.Task, standingStill, trainerFailed);
            await over.CancelAsync();
            if (first == standingStill)
            {
                throw await standingStill;
            }

            if (trainerFailed.IsCompleted && !cancellation.IsCancellationRequested)
            {
                throw await trainerFailed;
            }

            if (first == failed && !server.Completion.IsCompleted && !cancellation.IsCancellationRequested)
            {
                var node = await failed;
                if (await node.Completion == ExitCode.Failed && await Task.WhenAny(server.Completion, Task.Delay(ServerPatience, CancellationToken.None)) == server.Completion)
                {
                    // The server gave the run up and told its nodes, which were quicker to end.
                    return await OutcomeAsync(server);
                }

                throw new CliException($"The process of {node.Name} ended early: {node.Errors}", CodeOf(await node.Completion));
            }
        }

        if (interrupted.Task.IsCompleted)
        {
            await server.StopAsync();
            _reason = "interrupted";
            return ExitCode.Interrupted;
        }

        return await OutcomeAsync(server);
    }

    private async Task<int> OutcomeAsync(ChildCommand server)
    {
        int exitCode = await server.Completion;
        if (exitCode != ExitCode.Success && _reason.Length == 0)
        {
            throw new CliException(server.Errors.Length > 0 ? server.Errors : $"The server process ended early, with exit code {exitCode}.", CodeOf(exitCode));
        }

        if (exitCode == ExitCode.Failed && _lastRefusal is not null)
        {
            _reason = $"{_reason}; the last to sit out was {_lastRefusal}";
        }

        return exitCode;
    }

    /// <summary>A process that crashed or was killed has a code of the system's; to the run it is a failure.</summary>
    private static int CodeOf(int exitCode) =>
        exitCode is ExitCode.Failed or ExitCode.Usage or ExitCode.Refused or ExitCode.Unreachable ? exitCode : ExitCode.Failed;

    /// <summary>
    /// The first node process whose end is the end of the run: one that says why it cannot take part, or the first that dies and leaves too few.
    /// Any other that dies is what the protocol is made for.
    /// </summary>
    private async Task<ChildCommand> FirstFailureAsync(CancellationToken over)
    {
        var running = _nodes.ToDictionary(n => n.Completion, n => n);
        while (running.Count > 0)
        {
            var ended = await Task.WhenAny(running.Keys);
            running.Remove(ended, out var node);
            int exitCode = await ended;
            if (exitCode == ExitCode.Success || over.IsCancellationRequested)
            {
                // The run is over, and whoever dies now leaves nobody alone.
                break;
            }

            if (CodeOf(exitCode) == exitCode || !CanGoOn([.. running.Values.Select(process => process.Name)]))
            {
                return node!;
            }

            Say(new RunLine.NodeDied(node!.Name, exitCode));
        }

        return await new TaskCompletionSource<ChildCommand>().Task;
    }

    private bool CanGoOn(string[] processes) =>
        processes.Except(_leaders.Spares).Count() * (job.Parties / job.Processes) >= job.KMin
        && processes.Count(process => _leaders.Candidates.Any(name => LocalIdentities.IsHosted(name, process)))
            >= Math.Max(1, job.Delivery.Leaders(job.Leaders));

    private IEnumerable<string> ServerArguments()
    {
        IEnumerable<string> arguments =
        [
            "server", Flags.Port, "0", Flags.Folder, options.Folder, Flags.Key, _identities.KeyFileOf(ServerName),
            Flags.Roster, _identities.RosterFile, Flags.Json, Flags.ExitWithInput, Flags.Log, options.Log.ToString(),
            Flags.KeepCheckpoints, $"{new KeptCheckpoints(options.OlderCheckpoints)}",
            .. job.Texts.SelectMany(t => new[] { Flags.Set, $"{t.Key}={t.Value}" }),
            Flags.GivenKeys, string.Join(',', job.Given.Keys), Flags.LocalRun, .. _repeatable,
            .. FixedDeadlines.Apply(options.Folder, job) ? [Flags.Set, $"{DeadlineKeys.Cap.Key}=0s"] : (string[])[],
            .. _leaders.ElectionWindow is { } window ? [Flags.Set, $"{DeadlineKeys.Election.Key}={window}"] : (string[])[],
        ];
        arguments = options.Resume ? arguments.Concat([Flags.Resume, Flags.WaitForAll]) : arguments;
        return options.HttpPort is { } port ? arguments.Concat([Flags.HttpPort, $"{port}"]) : arguments;
    }

    private ChildCommand Start(string name, IEnumerable<string> arguments, Action<string> onLine, Action<string> onError)
    {
        string[] line = [.. arguments];
        return _inProcess is { } invoke
            ? new InProcessCommand(name, () => invoke(line), onLine, onError)
            : ChildProcess.Start(name, line, onLine, onError);
    }

    /// <summary>The nodes start beside the server, and wait for its address.</summary>
    private void StartNodes()
    {
        string[] floors = [Flags.MinLeaders, $"{options.MinLeaders}", Flags.MinK, $"{options.MinKMin}"];
        foreach (string spare in _leaders.Spares)
        {
            var arguments = _identities.SpareArguments(spare, address: null, options.Log).Concat(floors);
            _nodes.Add(Start(spare, arguments, OnNodeLine, line => Failures.OnLog(line, $"{spare}: ")));
        }

        for (int process = 0; process < job.Processes; process++)
        {
            if (_identities.PartiesOf(process).Count == 0)
            {
                continue;
            }

            var arguments = _identities.NodeArguments(process, address: null, options.Log).Concat([.. floors, .. _repeatable]);
            string name = _identities.NameOf(process), owner = options.Parties.Count > 0 ? $"{name}: " : "";
            _nodes.Add(Start(
                name, options.AllowPlain ? arguments.Append(Flags.AllowPlain) : arguments, OnNodeLine, line => Failures.OnLog(line, owner)));
        }
    }

    /// <summary>The server's output and the ends of nodes come from several threads, and a display is called one call at a time.</summary>
    private void Show(RunLine happened, string line)
    {
        lock (_showing)
        {
            display.Event(happened, EventWords.Of(happened, _names.Show), line);
        }
    }

    /// <summary>Says something that this process has seen, and not the server.</summary>
    private void Say(RunLine happened) => Show(happened, happened.ToJson());

    private string LastComplaint() => _nodes.Where(n => n.Errors.Length > 0).Select(n => $"{n.Name}: {n.Errors.Split(Environment.NewLine)[^1]}").LastOrDefault("");

    private void OnNodeLine(string line) => options.Kill?.OnNode(NodeLine.Parse(line));

    /// <summary>The process that hosts a node of this run, and how it is killed for a demonstration.</summary>
    private (string Name, Action Kill)? ProcessOf(string id) =>
        _names.Of(id) is { } name && _nodes.Find(n => LocalIdentities.IsHosted(name, n.Name)) is { } process ? (process.Name, () => Kill(process)) : null;

    private void Kill(ChildCommand process)
    {
        process.Kill();
        Say(new RunLine.LeaderKilled(process.Name));
    }

    private void OnServerLine(string line)
    {
        var happened = RunLine.Parse(line) ?? throw new InvalidOperationException("The server process printed a line that is no event.");
        _standstill.On(happened);
        options.Kill?.OnServer(happened, ProcessOf);
        switch (happened)
        {
            case RunLine.Listening m:
                _address.TrySetResult(m.Address);
                break;
            case RunLine.WaitingForCandidates { Reason: not null }:
                // This run starts the candidates itself. The watchdog reports a wait that lasts.
                return;
            case RunLine.Refused m:
                _lastRefusal = m.Final ? null : $"{_names.Show(m.Node)}: {m.Reason}";
                break;
            case RunLine.Dropped m:
                _lastRefusal = m.Declined ? _lastRefusal : $"{m.Name}: {m.Reason}";
                Failures.OnDropped(m);
                break;
            case RunLine.Finished m:
                (_reason, _checkpoint) = (m.Reason, m.Checkpoint);
                break;
            case RunLine.RoundCommitted m:
                lock (_showing)
                {
                    display.Round(m.Row, line);
                }

                return;
        }

        Show(happened, line);
    }
}
