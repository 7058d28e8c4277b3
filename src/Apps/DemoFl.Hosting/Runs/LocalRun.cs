using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Processes;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// A whole federation on this machine: one server process and the job's node processes, with keys and a roster of their own in the run folder.
/// A <see cref="SmallRun"/> runs the same commands in this process. Leaves no process behind, however it ends.
/// </summary>
internal sealed partial class LocalRun(JobValues job, RunOptions options, IRunDisplay display)
{
    private static readonly TimeSpan ServerPatience = TimeSpan.FromSeconds(10);

    /// <summary>From so many nodes on, making their keys takes long enough to be mentioned.</summary>
    private const int Many = 200;

    /// <summary>A cause that fails one party often fails hundreds.</summary>
    private const int FailuresShown = 5;

    private readonly TaskCompletionSource<string> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LocalOutcome _outcome = new(job, options);
    private readonly Lock _showing = new();
    private readonly List<ChildCommand> _nodes = [];
    private Func<string[], Task<int>>? _inProcess;
    private int _failures;

    public async Task<RunResult> ExecuteAsync(CancellationToken cancellation)
    {
        if (job.Parties >= Many && options.Simulation is null)
        {
            Say(new RunLine.Preparing(job.Parties));
        }

        await using var trainers = new LocalTrainers(options, CommandContext.Current.Error, OnDiagnostic);
        string? start = !options.Resume && !options.KeepsStart && job.Start == LocalParties.StartIn(options.Folder) ? job.Start : null;
        var parties = CodeKey.Of(options.Resume ? job.WithInputsIn(options.Folder) : job) is { } code
            ? await trainers.StartAsync(job, code, start, cancellation)
            : await trainers.StartAsync(options.Parties, start, cancellation);
        var started = options with { Parties = parties };
        int exitCode = options.Simulation is null
            ? await HostAsync(started, trainers.Failure, cancellation)
            : await SimulateAsync(started, trainers.Failure, cancellation);
        if (exitCode == ExitCode.Success)
        {
            trainers.NoteResult(_outcome.End?.Checkpoint);
        }

        return _outcome.Conclude(exitCode);
    }

    private async Task<int> HostAsync(RunOptions started, Task<CliException> trainerFailed, CancellationToken cancellation)
    {
        _inProcess = SmallRun.FitsOneProcess(job, options) ? options.InProcess : null;
        if (_inProcess is not null)
        {
            TransportWarmUp.Begin();
        }

        var plan = new LocalPlan(job, started);
        _outcome.Names = plan.Names;
        using var server = Start(LocalPlan.ServerName, ServerArguments(plan), OnServerLine);
        try
        {
            // The nodes start beside the server, and wait for its address.
            foreach (var node in plan.Nodes)
            {
                _nodes.Add(Start(node.Name, node.Arguments(address: null, options.Log), OnNodeLine));
            }

            return await SuperviseAsync(server, plan.Leaders, trainerFailed, cancellation);
        }
        finally
        {
            await server.StopAsync();
            await Task.WhenAll(_nodes.Select(n => n.StopAsync()));
            _nodes.ForEach(n => n.Dispose());
            if (_outcome.End is { } end)
            {
                Say(end);
            }
        }
    }

    private async Task<int> SuperviseAsync(
        ChildCommand server, LocalLeaders leaders, Task<CliException> trainerFailed, CancellationToken cancellation)
    {
        var interrupted = new TaskCompletionSource();
        await using var registration = cancellation.Register(() => interrupted.TrySetResult());
        if (await Task.WhenAny(_address.Task, server.Completion, interrupted.Task) == _address.Task)
        {
            string address = await _address.Task;
            _nodes.ForEach(node => node.Send(address));
            using var over = new CancellationTokenSource();
            var failed = FirstFailureAsync(leaders, over.Token);
            var standingStill = _outcome.Watchdog.WatchAsync(Say, LastComplaint, over.Token);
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

                string message = _outcome.Labels.In($"The process of {node.Name} ended early: {node.Errors}");
                throw new CliException(message, CodeOf(await node.Completion));
            }
        }

        if (interrupted.Task.IsCompleted)
        {
            await server.StopAsync();
            return ExitCode.Interrupted;
        }

        return await OutcomeAsync(server);
    }

    private async Task<int> OutcomeAsync(ChildCommand server)
    {
        int exitCode = await server.Completion;
        if (exitCode != ExitCode.Success && _outcome.End is null)
        {
            throw new CliException(server.Errors.Length > 0 ? server.Errors : $"The server process ended early, with exit code {exitCode}.", CodeOf(exitCode));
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
    private async Task<ChildCommand> FirstFailureAsync(LocalLeaders leaders, CancellationToken over)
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

            if (CodeOf(exitCode) == exitCode || !CanGoOn(leaders, [.. running.Values.Select(process => process.Name)]))
            {
                return node!;
            }

            Say(new RunLine.NodeDied(node!.Name, exitCode));
        }

        return await new TaskCompletionSource<ChildCommand>().Task;
    }

    private bool CanGoOn(LocalLeaders leaders, string[] processes) =>
        processes.Except(leaders.Spares).Count() * (job.Parties / job.Processes) >= job.KMin
        && processes.Count(process => leaders.Candidates.Any(name => LocalIdentities.IsHosted(name, process)))
            >= Math.Max(1, job.Delivery.Leaders(job.Leaders));

    private IEnumerable<string> ServerArguments(LocalPlan plan)
    {
        IEnumerable<string> arguments =
        [
            "server", Flags.Port, "0", Flags.Folder, options.Folder, Flags.Key, plan.Identities.KeyFileOf(LocalPlan.ServerName),
            Flags.Roster, plan.Identities.RosterFile, Flags.Json, Flags.ExitWithInput, Flags.Log, options.Log.ToString(),
            Flags.KeepCheckpoints, $"{new KeptCheckpoints(options.OlderCheckpoints)}",
            .. plan.Served.Texts.SelectMany(t => new[] { Flags.Set, $"{t.Key}={t.Value}" }),
            Flags.GivenKeys, string.Join(',', plan.Job.Given.Keys), Flags.LocalRun, $"{Flags.Repeatable}={plan.IsRepeatable}",
        ];
        arguments = plan.SharesTestTable ? arguments.Append(Flags.SharesTestTable) : arguments;
        arguments = options.Resume ? arguments.Concat([Flags.Resume, Flags.WaitForAll]) : arguments;
        return options.HttpPort is { } port ? arguments.Concat([Flags.HttpPort, $"{port}"]) : arguments;
    }

    private ChildCommand Start(string name, IEnumerable<string> arguments, Action<string> onLine)
    {
        string[] line = [.. arguments, Flags.ForwardDiagnostics];
        return _inProcess is { } invoke
            ? new InProcessCommand(name, () => invoke(line), onLine, OnDiagnostic)
            : ChildProcess.Start(name, line, onLine, OnDiagnostic);
    }

    /// <summary>The server's output and the ends of nodes come from several threads, and a display is called one call at a time.</summary>
    private void Show(RunLine happened, string line)
    {
        lock (_showing)
        {
            if (happened is RunLine.RoundCommitted committed)
            {
                display.Round(committed.Row, line);
                return;
            }

            bool isShown = true;
            foreach (var diagnostic in EventDiagnostics.Of(happened))
            {
                isShown &= DiagnosticSink.Admit(_outcome.Labels.In(diagnostic));
            }

            string text = isShown ? _outcome.Labels.In(EventWords.Of(happened, _outcome.Names.Show)) : "";
            display.Event(happened, TextTable.Printable(text), line);
        }
    }

    /// <summary>Shows a diagnostic of the server, a node or a trainer among the run's events.</summary>
    private void OnDiagnostic(Diagnostic diagnostic)
    {
        if (!_outcome.Take(diagnostic))
        {
            return;
        }

        lock (_showing)
        {
            bool isFailure = diagnostic.Is(NodeCodes.AnswerFailed) || diagnostic.Is(NodeCodes.UpdateNotFinite);
            _failures += isFailure ? 1 : 0;
            if (isFailure && _failures > FailuresShown)
            {
                DiagnosticSink.Admit(_outcome.Labels.In(diagnostic));
                return;
            }

            Say(RunLine.Of(diagnostic));
            if (isFailure)
            {
                var failed = new RunLine.PartyFailed(diagnostic.Subject.Split(':')[0], diagnostic.Text);
                display.Event(failed, "", failed.ToJson());
            }
        }
    }

    /// <summary>Says something that this process has seen, and not the server.</summary>
    private void Say(RunLine happened) => Show(happened, happened.ToJson());

    private string LastComplaint()
    {
        var complaints = _nodes.Where(n => n.Errors.Length > 0).Select(n => $"{n.Name}: {n.Errors.Split(Environment.NewLine)[^1]}");
        return _outcome.Labels.In(complaints.LastOrDefault(_outcome.LastFailure));
    }

    private void OnNodeLine(string line) => options.Kill?.OnNode(NodeLine.Parse(line));

    /// <summary>The process that hosts a node of this run, and how it is killed for a demonstration.</summary>
    private (string Name, Action Kill)? ProcessOf(string id) =>
        _outcome.Names.Of(id) is { } name && _nodes.Find(n => LocalIdentities.IsHosted(name, n.Name)) is { } process
            ? (process.Name, () => Kill(process))
            : null;

    private void Kill(ChildCommand process)
    {
        process.Kill();
        Say(new RunLine.LeaderKilled(process.Name));
    }

    private void OnServerLine(string line)
    {
        var happened = RunLine.Parse(line) ?? throw new InvalidOperationException("The server process printed a line that is no event.");
        options.Kill?.OnServer(happened, ProcessOf);
        if (happened is RunLine.Listening listening)
        {
            _address.TrySetResult(listening.Address);
        }

        OnServerEvent(happened, line);
    }

    private void OnServerEvent(RunLine happened, string line)
    {
        // The end is shown last, after the diagnostics that are still on their way from the nodes.
        if (_outcome.Take(happened) && happened is not RunLine.Finished)
        {
            Show(happened, line);
        }
    }
}
