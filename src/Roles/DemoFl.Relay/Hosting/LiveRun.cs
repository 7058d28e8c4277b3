using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.Relay.Presence;
using DemoFl.Relay.Services;
using DemoFl.Relay.Telemetry;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// A run coordinated here, with its gRPC services, pages and metrics. Its creator registers it with the <see cref="Listener"/>.
/// </summary>
internal sealed class LiveRun : IDisposable
{
    private readonly RelayMeter _meter = new(new Meter(RelayMeter.Name));

    /// <summary>Cancelled on disposal, which ends the reports of expected members.</summary>
    private readonly CancellationTokenSource _disposal = new();

    private readonly Listener _listener;
    private readonly TimeProvider _clock;
    private readonly CoordinatedRun _run;

    /// <summary>The run's events, for the console.</summary>
    private readonly RunFeed _feed;

    /// <summary>Disconnects the nodes that the roster no longer lists; null without a roster.</summary>
    private readonly RosterWatch? _roster;

    /// <param name="settings">The coordinator's key, trust policy and resource limits.</param>
    /// <param name="job">The job, with the run id set in its rules.</param>
    /// <param name="durable">The run's durable storage.</param>
    /// <param name="progress">The progress to resume from.</param>
    /// <param name="observer">Receives the run's events.</param>
    /// <param name="listener">Accepts the calls, and supplies the audit log and loggers.</param>
    /// <param name="clock">Time source for deadlines.</param>
    /// <param name="facts">Replicated facts; null on a standalone server.</param>
    public LiveRun(
        ServerSettings settings,
        Job job,
        IDurableRun durable,
        RunProgress progress,
        IRunObserver observer,
        Listener listener,
        TimeProvider clock,
        ReplicatedFacts? facts = null
    )
    {
        _listener = listener;
        _clock = clock;
        Names = new SiteNames(Contacts, progress.Parties, settings.Trust);
        _feed = new RunFeed(clock, Names.Of);
        var removed = listener.Members.Nodes;
        foreach (var node in facts?.Removed ?? [])
        {
            removed.Add(node, Names.Of(node));
        }

        job = HostedJob.Of(job, settings, progress);
        Id = durable.Run;
        Job = job.Submission.Number;
        WaitsForParties = job.Rules.FixesParties;
        HasGroups = job.Rules.OnPartyLost == PartyLossPolicy.Groups;

        var signals = new RunSignals(Id, _meter, clock, observer) { IsRestricted = job.Submission.IsRestricted };
        var hosted = HostedJob.WithBackoff(job, settings);
        var self = (settings.Name, settings.Key);
        var watcher = new LoopWatcher(_feed, listener.Audit);
        _run = new CoordinatedRun(
            hosted,
            self,
            durable,
            progress,
            settings.VectorMemoryBudget,
            [signals, _feed],
            watcher,
            listener.Loggers,
            clock
        );
        _run.NameParties(Names);
        Obstacles = new SiteObstacles(Job, listener.Current, Sessions);
        var deliveryLogger = listener.Loggers.CreateLogger<FinalModelDelivery>();
        var finalModel = new FinalModelDelivery(job, durable.Folder, _run.Traffic, clock, deliveryLogger);
        Host = new ServerLoopHost(Id, IsQueued, listener, Obstacles, finalModel);
        if (settings.Trust is RosterTrust roster)
        {
            _roster = new RosterWatch(roster, Sessions, listener.Audit, clock, OnUnlisted);
        }

        Coordinator = CreateService(job, CreateHandshake(job, settings, facts), finalModel);
        Relay = new RelayService(Sessions, _run.Traffic, listener.KeepAlives, clock);
        Window = new RunWindow(job, _feed, _run, removed, facts, clock);
        if (facts is { IsHeld: true })
        {
            _ = Loop.PostAsync(new CoordinatorInput.HoldRequested(true)).AsTask();
        }

        Members = new MemberWatch(settings, job, listener.Current.Presence, Contacts)
        {
            Obstacles = Obstacles,
            IsResumed = progress.LastTerm.Value > 0 || progress.LastRound.Value > 0,
            HasCommitted = progress.CommittedRounds > 0,
        };
        RecordSites(job, settings, durable.Folder, progress);
        if (progress.CommittedRounds == 0)
        {
            CheckDisk(job.Rules, settings, durable);
        }

        _ = Members.ReportAsync(Loop.PostAsync, clock, _disposal.Token);
        _ = Members.ReportAwayAsync(Loop.PostAsync, clock, _disposal.Token);
        _meter.Watch(_run);
        listener.Current.Traffic.Follow(_run.Traffic);
    }

    /// <summary>Whether the run waits for a lost party until <c>party-deadline</c>.</summary>
    public bool WaitsForParties { get; }

    /// <summary>Whether those parties are summed in groups, of which one suffices.</summary>
    public bool HasGroups { get; }

    public MemberWatch Members { get; }

    public SiteNames Names { get; }

    public SiteObstacles Obstacles { get; }

    /// <inheritdoc cref="CoordinatedRun.Sessions"/>
    public SessionTable Sessions => _run.Sessions;

    public RunId Id { get; }

    /// <summary>The job's number; 0 outside a queue.</summary>
    public uint Job { get; }

    public CoordinatorLoop Loop => _run.Loop;

    /// <summary>Committed and planned rounds.</summary>
    public (int Committed, int Wanted) Rounds => ((int)Loop.Status.RoundsCommitted, (int)Loop.Status.RoundsWanted);

    /// <summary>The progress in the task's own unit, or null.</summary>
    internal V1.ProgressCount? Progress => Loop.Status.Progress;

    /// <summary>The names of the authenticated sites that have asked to join, admitted or not.</summary>
    public ConcurrentDictionary<NodeId, string> Contacts { get; } = new();

    public CoordinatorService Coordinator { get; }

    public RelayService Relay { get; }

    /// <summary>The web console's view of the run.</summary>
    public RunWindow Window { get; }

    /// <summary>Takes the decisions that the <see cref="Loop"/> delegates.</summary>
    public ServerLoopHost Host { get; }

    private bool IsQueued => Job > 0;

    /// <inheritdoc cref="CoordinatedRun.RunAsync"/>
    public Task<(bool Succeeded, string Reason)> RunAsync(CancellationToken stop, CancellationToken office = default) =>
        _run.RunAsync(Host, stop, office);

    /// <inheritdoc cref="CoordinatedRun.Stop"/>
    public void Stop(TimeSpan patience) => _run.Stop(patience);

    /// <summary>The outcome of a queued job's turn, once <see cref="RunAsync"/> has returned.</summary>
    public JobOutcome OutcomeOf(bool succeeded, string reason) =>
        new(succeeded, reason, Checkpoint: null)
        {
            IsStopped = Window.IsEnded,
            IsSuspended = Loop.LastWord?.RunSuspended is not null,
            LastRefusal = Loop.LastRefusal,
            Rounds = Rounds,
            Progress = Progress,
        };

    public void Dispose()
    {
        if (!_disposal.IsCancellationRequested)
        {
            _disposal.Cancel();
        }

        _disposal.Dispose();
        _roster?.Dispose();
        _meter.Dispose();
        _run.Dispose();
    }

    private JoinHandshake CreateHandshake(Job job, ServerSettings settings, ReplicatedFacts? facts) =>
        new(settings, Id, _clock)
        {
            Members = _listener.Members,
            Versions = _listener.Current.Presence.Versions,
            Sites = job.Description.Sites,
            TakesSpares = job.Rules.Delivery.HasLeaders && !job.Definition.Declaration.SumsStaySecret,
            CapabilityCheck = new CapabilityCheck(job, Loop.Report)
            {
                SgdOnlyObjection = () => Loop.SgdOnlyObjection,
                OnRejected = Obstacles.Rejected,
            },
            Meets = OnAuthenticated,
            Refuses = OnRefused,
            Keep = facts is null ? null : facts.AdmitAsync,
        };

    private CoordinatorService CreateService(Job job, JoinHandshake handshake, FinalModelDelivery finalModel)
    {
        var traffic = _run.Traffic;
        var keepAlives = _listener.KeepAlives;
        var audit = _listener.Audit;
        var duplicates = new DuplicateKeyCheck(Sessions, _clock);
        var heartbeats = new HeartbeatPump(Loop, traffic, keepAlives, audit, CreateBeatTimer);
        var transfer = new VectorTransfer(Loop, _run.Vectors, traffic) { DiskIsFull = IsQueued ? _run.Fail : null };
        var logger = _listener.Loggers.CreateLogger<CoordinatorService>();
        return new CoordinatorService(
            handshake,
            duplicates,
            Sessions,
            Loop,
            heartbeats,
            transfer,
            _run.Vectors,
            traffic,
            keepAlives,
            audit,
            _listener.Current.Presence,
            finalModel,
            logger
        )
        {
            Roster = _roster,
            IsRestricted = job.Submission.IsRestricted,
        };

        BeatTimer CreateBeatTimer() => new(_meter.BeatTime, _clock);
    }

    /// <summary>Has the run compare the free space with the models that it will store.</summary>
    private void CheckDisk(CoordinatorRules rules, ServerSettings settings, IDurableRun durable)
    {
        var optimizer = rules.Training.Server.Method;
        long models = DiskCheck.StoredModels(settings.OlderCheckpoints, rules.Rounds, optimizer);
        _run.CheckDisk(new DiskCheck(models, settings.VectorMemoryBudget, FreeBytes));

        long? FreeBytes() => DiskSpace.Of(durable.Folder)?.Free;
    }

    /// <summary>Has the run's result name the sites that took part. A resumed model needs its earlier report for that.</summary>
    private void RecordSites(Job job, ServerSettings settings, string folder, RunProgress progress)
    {
        if (!job.Definition.Task.HasModel)
        {
            _run.RecordParticipation(Members.ParticipationOf);
            return;
        }

        var earlier = progress.CommittedRounds == 0 ? new RunReport() : ModelAttendance.ReportIn(folder, progress);
        if (earlier is not null)
        {
            bool warnsOfAbsence = !settings.IsLocalRun;
            var attendance = new ModelAttendance(earlier, parties => Members.AttendanceOf(parties, Sessions), warnsOfAbsence)
            {
                Recorded = progress.Parties,
            };
            _run.RecordAttendance(attendance);
        }
    }

    private void OnAuthenticated(NodeId node, string name)
    {
        Contacts[node] = name;
        Obstacles.Authenticated(name);
    }

    private void OnRefused(Session node, string reason)
    {
        Obstacles.Rejected(node.Credentials.Name, reason);
        _listener.Current.Attendance?.Refused(node.Credentials.Name, reason);
        _feed.SendAway(node, RejectionCause.Refused, reason);
    }

    private void OnUnlisted(Session node, string reason) => _feed.SendAway(node, RejectionCause.Unlisted, reason);

    /// <summary>Forwards the coordinator loop's activity to the console and the audit log.</summary>
    private sealed class LoopWatcher(RunFeed feed, AuditLog audit) : ILoopWatcher
    {
        public void Hears(CoordinatorInput input, CoordinatorView before) => feed.On(input, before);

        public void OutOfRole(Session node, NodeMessage message, string reason)
        {
            string kind = message.GetType().Name;
            var violation = new AuditEvent(AuditKind.OutOfRole, node.From.Peer, node, kind, reason);
            audit.Record(violation, node.From.Address);
        }

        public void Ends(bool succeeded, string reason) => feed.End(succeeded, reason);
    }
}
