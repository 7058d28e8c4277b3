using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Simulations;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Sdk;

/// <summary>The counterpart of <see cref="LocalRun"/> whose hosts are tasks of this process. Both follow the same plan.</summary>
internal sealed class InProcessRun(LibraryCall call, Party[] parties, LocalRunOptions options)
{
    private readonly Trainers _trainers = new(call, parties) { AcceptsFailures = options.AcceptFailures, TakeTurns = !options.Parallel };
    private string? _sealedModel;

    /// <summary>Whether the run leaves out the protocol.</summary>
    public bool Simulates { get; init; }

    public async Task<FederationResult> RunAsync(JobOptions given)
    {
        if (options is { Resume: true, Folder: null })
        {
            throw new CliException("--resume needs the --folder of the run to continue.");
        }

        if (!Simulates && options.Dropout != 0)
        {
            throw new CliException("--dropout is set, but only a simulation drops parties. Leave it out, or call SimulateAsync.");
        }

        using var folder = new WorkFolder(options.Folder);
        bool isNew = !Path.Exists(folder.Path);
        try
        {
            var (job, run) = Read(given, folder.Path);
            var outcome = new LocalOutcome(job, run);
            int exitCode = Simulates ? await SimulateAsync(job, run, outcome) : await HostAsync(job, run, outcome);
            return ResultOf(job.Task, outcome.Conclude(exitCode));
        }
        catch when (isNew && Directory.Exists(folder.Path) && !RunPlace.HoldsRun(folder.Path))
        {
            Directory.Delete(folder.Path, recursive: true);
            throw;
        }
    }

    private (JobValues Job, RunOptions Run) Read(JobOptions given, string folder)
    {
        string startFile = LocalParties.StartIn(folder);
        string[] set = given.Overrides(startFile);
        if (!RunPlace.HoldsRun(folder) && (given.Start ?? DefaultStart(JobFile.Peek(given.File, set))) is { } start)
        {
            RunPlace.MakePrivate(folder);
            start.Save(startFile);
        }

        string[] data = [.. parties.Select(party => $"{party.Name}={party.Data}")];
        var (job, local) = LocalParties.Read(given.File, set, data, [], folder, Simulates);
        if (Jobs.CodeKey.IsSetIn(job.Texts))
        {
            throw new CliException("code is set, and a run in this process starts no Python. Rehearse the job with `demofl run`.");
        }

        var run = new RunOptions(
            folder,
            options.Resume,
            options.AllowPlain,
            options.MinLeaders,
            options.MinK,
            options.HttpPort,
            LogLevel.None
        )
        {
            Parties = local,
            Simulation = Simulates ? new SimulationOptions { Dropout = options.Dropout, OwnTrainers = _trainers.ByParty } : null,
            Spares = OptionValues.InRange("--spares", options.Spares, 0, LocalLeaders.MaxSpares),
        };
        job = LocalPlan.WithDefaults(job, run);
        if (job.Task.NeedsTrainers(job) && job.Task.HasModel && Array.Find(parties, party => party.Trainer is null) is { } table)
        {
            throw new CliException($"The job trains your own model, and {table.Name} has only a table. Give it a training function.");
        }

        RunCheck.Require(job, run, report: null);
        return (job, run);
    }

    private ModelWeights? DefaultStart(Dictionary<string, string> keys)
    {
        bool isExternal = keys.GetValueOrDefault(ModelKeys.Model.Key, TrainingPlan.ExternalModel) == TrainingPlan.ExternalModel;
        bool takesNoStart =
            TaskRegistry.Find(keys.GetValueOrDefault(TaskRegistry.Key, TaskRegistry.Default.Name))
            is not { NeedsTables: false, HasModel: true };
        if (
            !isExternal
            || takesNoStart
            || keys.ContainsKey(ModelKeys.Start.Key)
            || Array.Find(parties, party => party.Trainer is not null) is not { } first
        )
        {
            return null;
        }

        if (first.Trainer!.HoldsResult())
        {
            DiagnosticSink.Report(
                TrainerCodes.StartAlreadyTrained.Of(
                    "This run starts from the model that an earlier run left in the first party's module. To compare settings, make a new "
                        + "module for each run. To continue training without this warning, set JobOptions.Start."
                )
            );
        }

        return first.Trainer.Start() ?? throw new CliException("The job has no initial model. Set JobOptions.Start.");
    }

    private async Task<int> HostAsync(JobValues job, RunOptions run, LocalOutcome outcome)
    {
        using var key = ReadyServer.OpenFolder(run.Folder, keyFile: null);
        var plan = new LocalPlan(job, run);
        outcome.Names = plan.Names;
        var events = new RunEvents(call, job.Task, plan.Names);
        var settings = new ServerSettings
        {
            Key = key,
            Trust = new RosterTrust(Roster.Load(plan.Identities.RosterFile)),
            Folder = run.Folder,
            Resume = run.Resume,
            HttpPort = run.HttpPort,
            IsLocalRun = true,
            SharesTestTable = plan.SharesTestTable,
        };

        DiagnosticSink.Current = SinkOfHosts(outcome);
        using var over = new CancellationTokenSource();
        var running = new List<Task> { WatchAsync(outcome, events, over.Token) };
        var lines = new EventLines(line => OnServer((RunLine)line, outcome, events));
        var ready = new ReadyServer(settings, TokenFile: null, lines, LogLevel.None, ExitWithInput: false)
        {
            Logging = call.Loggers.Configure,
            Stop = call.Token,
            Started = server =>
                running.AddRange(plan.Nodes.Select(node => Task.Run(() => HostNodeAsync(node, server.Address, over.Token)))),
        };
        try
        {
            return await RunHost.RunAsync(ready, plan.Served, plan.IsRepeatable, waitsForAll: run.Resume, [.. plan.Job.Given.Keys]);
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _trainers.IdleAsync();
        }
    }

    private async Task<int> SimulateAsync(JobValues job, RunOptions run, LocalOutcome outcome)
    {
        outcome.Names = SimulatedParties.NamesOf(job, run);
        var events = new RunEvents(call, job.Task, outcome.Names);
        DiagnosticSink.Current = SinkOfHosts(outcome);
        try
        {
            var lines = new EventLines(line => OnServer((RunLine)line, outcome, events));
            return await new Simulation(job, run, lines).RunAsync(call.Token);
        }
        finally
        {
            await _trainers.IdleAsync();
        }
    }

    /// <summary>The hosts share a sink, from which the outcome gets what child processes would forward.</summary>
    private DiagnosticSink SinkOfHosts(LocalOutcome outcome) =>
        new(diagnostic =>
        {
            outcome.Take(diagnostic);
            call.Sink.Add(diagnostic);
        });

    private async Task HostNodeAsync(LocalNode node, Uri server, CancellationToken over)
    {
        // As under the command, a node's refusals reach the user through the server's events.
        CommandContext.Current = CommandContext.Current with { Error = TextWriter.Null };
        try
        {
            using var owner = node.OpenOwner();
            var host = node.HostOf(server, owner) with
            {
                OwnTrainers = _trainers.ByParty,
                ExportsTelemetry = false,
                ModelSaved = (_, path) => _sealedModel = path,
            };
            await host.RunAsync(call.Loggers, over);
        }
        catch (Exception e) when (!over.IsCancellationRequested)
        {
            call.Fail(e);
        }
    }

    private async Task WatchAsync(LocalOutcome outcome, RunEvents events, CancellationToken over) =>
        call.Fail(await outcome.Watchdog.WatchAsync(events.Report, () => outcome.LastFailure, over));

    private void OnServer(RunLine happened, LocalOutcome outcome, RunEvents events)
    {
        if (happened is RunLine.Dropped { Cause: DroppedRow.NotFinite } dropped && !options.AcceptFailures)
        {
            call.Fail(new CliException($"{dropped.Name} failed in round {dropped.JobRound ?? dropped.Round}: {dropped.Reason}."));
        }

        // Nodes in this process arrive at once.
        if (outcome.Take(happened) && happened is not (RunLine.WaitingForNodes or RunLine.WaitingForCandidates))
        {
            events.Report(happened);
        }
    }

    private FederationResult ResultOf(JobTask task, RunResult ended)
    {
        var report = ended.Report;
        DiagnosticSink.Report(report.Diagnostics);
        report.Write(Path.Combine(ended.Folder, RunReport.FileName));
        call.Token.ThrowIfCancellationRequested();
        if (!report.Succeeded)
        {
            string message = $"The run failed: {report.Reason.TrimEnd('.')}. {ended.LastFailure}";
            throw new CliException(message.TrimEnd(), inner: call.TrainerFailure);
        }

        var result = new FederationResult(call, succeeded: true, report.Reason)
            .WithFolder(ended.Folder, task)
            .WithModel(task.HasModel ? _sealedModel ?? report.Checkpoint : null);
        _trainers.Load(result.Model);
        return result;
    }
}
