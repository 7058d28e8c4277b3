using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Sdk;

/// <summary>The counterpart of <see cref="LocalRun"/> whose hosts are tasks of this process. Their run folders are alike.</summary>
internal sealed class InProcessRun(LibraryCall call, Party[] parties, LocalRunOptions options)
{
    private readonly Trainers _trainers = new(call, parties)
    {
        AcceptsFailures = options.AcceptFailures,
        TakeTurns = !options.Parallel,
        IsLocalRun = true,
    };
    private readonly StallWatchdog _watchdog = new(parties.Length, TimeProvider.System);
    private readonly FailureDetails _details = new(_ => { });
    private RunLine.Finished? _end;
    private string? _lastRefusal;
    private string? _sealedModel;

    public async Task<FederationResult> RunAsync(JobOptions given)
    {
        if (options is { Resume: true, Folder: null })
        {
            throw new CliException("--resume needs the --folder of the run to continue.");
        }

        using var folder = new WorkFolder(options.Folder);
        bool isNew = !Path.Exists(folder.Path);
        try
        {
            var (job, run) = Read(given, folder.Path);
            await HostAsync(job, run);
            return Conclude(job, folder.Path);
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

        var (job, local) = LocalParties.Read(given.File, set, [.. parties.Select(party => $"{party.Name}={party.Data}")], [], folder);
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
            Spares = OptionValues.InRange("--spares", options.Spares, 0, LocalLeaders.MaxSpares),
        };
        job = options.Resume ? StartDefaults.ApplyStored(job, folder) : StartDefaults.Apply(job);
        if (job.Task.NeedsTrainers(job) && Array.Find(parties, party => party.Trainer is null) is { } table)
        {
            throw new CliException($"The job trains your own model, and {table.Name} has only a table. Give it a training function.");
        }

        RunCheck.Require(job, run, report: null);
        if (options.Resume)
        {
            // The server would continue without a damaged report.
            RunReport.Read(Path.Combine(folder, RunReport.FileName));
        }

        return (job, run);
    }

    private ModelWeights? DefaultStart(Dictionary<string, string> keys)
    {
        bool isExternal = keys.GetValueOrDefault(ModelKeys.Model.Key, TrainingPlan.ExternalModel) == TrainingPlan.ExternalModel;
        bool needsTables =
            TaskRegistry.Find(keys.GetValueOrDefault(TaskRegistry.Key, TaskRegistry.Default.Name)) is not { NeedsTables: false };
        if (
            !isExternal
            || needsTables
            || keys.ContainsKey(ModelKeys.Start.Key)
            || Array.Find(parties, party => party.Trainer is not null) is not { } first
        )
        {
            return null;
        }

        if (first.Trainer!.HoldsResult())
        {
            _trainers.Warn(
                "This run starts from the model that an earlier run left in the first party's module. To compare settings, make a new "
                    + "module for each run. To continue training without this warning, set JobOptions.Start."
            );
        }

        return first.Trainer.Start() ?? throw new CliException("The job has no initial model. Set JobOptions.Start.");
    }

    private async Task HostAsync(JobValues job, RunOptions run)
    {
        using var key = ReadyServer.OpenFolder(run.Folder, keyFile: null);
        var leaders = new LocalLeaders(job, run);
        var identities = new LocalIdentities(job, run.Folder, LocalRun.ServerName) { Parties = run.Parties, Spares = leaders.Spares };
        var names = identities.Prepare();
        var events = new RunEvents(call, job.Task, names);
        bool isRepeatable = RepeatableRun.Decide(job, run);
        var settings = new ServerSettings
        {
            Key = key,
            Trust = new RosterTrust(Roster.Load(identities.RosterFile)),
            Folder = run.Folder,
            Resume = run.Resume,
            HttpPort = run.HttpPort,
            IsLocalRun = true,
        };

        using var over = new CancellationTokenSource();
        var running = new List<Task> { WatchAsync(events, over.Token) };
        var lines = new EventLines(new LineWriter(line => OnServer(RunLine.Parse(line)!, events, names)));
        var ready = new ReadyServer(settings, TokenFile: null, lines, LogLevel.None, ExitWithInput: false)
        {
            Logging = call.Loggers.Configure,
            Stop = call.Token,
            Started = server =>
                running.AddRange(GroupsOf(job, identities).Select(group => Task.Run(() => HostNodesAsync(group, server.Address)))),
        };
        try
        {
            var served = leaders.ElectionWindow is { } window ? job.With(DeadlineKeys.Election, window)! : job;
            await RunHost.RunAsync(ready, served, isRepeatable, waitsForAll: run.Resume, [.. job.Given.Keys]);
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _trainers.IdleAsync();
        }

        async Task HostNodesAsync(NodeGroup group, Uri server)
        {
            ErrorOutput.Current = new LineWriter(line => _details.OnLog(line, $"{group.Name}: "));
            try
            {
                string? policy = identities.IsAudited && !group.Data.IsEmpty ? identities.PolicyFile : null;
                using var owner = new OwnerSettings(identities.KeyFolder)
                {
                    PolicyFile = policy,
                    KeepsLog = false,
                    KeepsBook = false,
                }.Read(group.Name, group.Data);
                var trust = new RosterTrust(Roster.Load(identities.RosterFile));
                var host = new NodeHost([server], group.Name, owner, group.Data, trust, new NodeLines(TextWriter.Null))
                {
                    Count = 1 + group.Beside.Length,
                    Beside = group.Beside,
                    IsRepeatable = isRepeatable,
                };
                await ForJob(host, job).RunAsync(call.Loggers, over.Token);
            }
            catch (Exception e) when (!over.IsCancellationRequested)
            {
                call.Fail(e);
            }
        }
    }

    /// <summary>The nodes that share a process under the command share a host here.</summary>
    private static IEnumerable<NodeGroup> GroupsOf(JobValues job, LocalIdentities identities)
    {
        int threads = (int)Math.Ceiling((double)Environment.ProcessorCount / job.Processes);
        for (int process = 0; process < job.Processes; process++)
        {
            var (first, count) = identities.PartiesOf(process);
            var party = identities.Parties[first];
            yield return new NodeGroup(
                party.Name,
                OptionValues.Data(DataSettings.Unnamed, party.Data, threads),
                [.. identities.Parties.Skip(first + 1).Take(count - 1)]
            );
        }

        foreach (string spare in identities.Spares)
        {
            yield return new NodeGroup(spare, DataSettings.Empty, []);
        }
    }

    /// <summary>The caller holds all tables, so the nodes allow the job and keep no disclosure log.</summary>
    private NodeHost ForJob(NodeHost host, JobValues job)
    {
        string? task = job.Task.ConsentFor(job);
        return host with
        {
            Floors = new NodePolicy(options.MinLeaders, options.MinK, options.AllowPlain),
            Allowed = task is null ? [] : [task],
            MinRows = task is null ? host.MinRows : int.Parse(job.Texts[TreeKeys.MinRows.Key]),
            KeepsBook = false,
            Dither = Learning.DitherSource.Seeded,
            OwnTrainers = _trainers.ByParty,
            ExportsTelemetry = false,
            ModelSaved = (_, path) => _sealedModel = path,
        };
    }

    private async Task WatchAsync(RunEvents events, CancellationToken over) =>
        call.Fail(await _watchdog.WatchAsync(events.Report, () => call.Loggers.LastFailure, over));

    private void OnServer(RunLine happened, RunEvents events, NodeNames names)
    {
        _watchdog.On(happened);
        switch (happened)
        {
            case RunLine.WaitingForCandidates or RunLine.WaitingForNodes:
                // This run starts the nodes itself. The watchdog reports a wait that lasts.
                return;
            case RunLine.Refused refused:
                _lastRefusal = refused.Final ? null : $"{names.Show(refused.Node)}: {refused.Reason}";
                break;
            case RunLine.Dropped { Cause: DroppedRow.NotFinite } dropped when !options.AcceptFailures:
                call.Fail(new CliException($"{dropped.Name} failed in round {dropped.Round}: {dropped.Reason}."));
                break;
            case RunLine.Finished finished:
                _end = finished;
                break;
        }

        events.Report(happened);
    }

    private FederationResult Conclude(JobValues job, string folder)
    {
        string report = Path.Combine(folder, RunReport.FileName);
        RunReport.Read(report)?.WithNotices([.. _details.Warnings, .. _trainers.Warnings]).Write(report);
        call.Token.ThrowIfCancellationRequested();
        if (!_end!.Succeeded)
        {
            call.Settle(_details.Warnings);
            string detail = call.Loggers.LastFailure is { Length: > 0 } logged ? logged : _lastRefusal ?? "";
            throw new CliException($"The run failed: {_end.Reason.TrimEnd('.')}. {detail}".TrimEnd(), inner: call.TrainerFailure);
        }

        var result = new FederationResult(call, succeeded: true, _end.Reason)
            .WithFolder(folder, job.Task)
            .WithModel(job.Task.HasModel ? _sealedModel ?? _end.Checkpoint : null);
        _trainers.Load(result.Model);
        return result;
    }

    private sealed record NodeGroup(string Name, DataSettings Data, LocalParty[] Beside);
}
