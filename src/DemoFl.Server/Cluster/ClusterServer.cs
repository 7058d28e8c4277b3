using DemoFl.Mesh.Consensus;
using DemoFl.Protocol;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Members;
using DemoFl.Relay.Telemetry;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// A server in a cluster that hosts one run or accepts jobs, and tolerates the failure of any minority. The servers replicate the run's
/// journal by consensus, and the elected one coordinates (DESIGN section 8). <see cref="Completion"/> ends with the run. Disposal stops
/// this server; the others continue while they form a majority.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class ClusterServer : IAsyncDisposable
{
    private const int MissedBeats = 4;

    /// <summary>A thousand nodes may join at once, and each join is a log entry.</summary>
    private static readonly ConsensusLimits Limits = new(Uncommitted: 16_384);

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<Exception> _fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClusterSettings _settings;
    private readonly IClusterWork _work;
    private readonly TimeProvider _clock;
    private readonly PeerHost _host;
    private readonly ClusterOrigin _origin;
    private readonly ClusterMembers _members;
    private readonly ConsensusLoop _loop;
    private readonly ClusterFiles _files;
    private readonly Listener _listener;
    private readonly CoordinatorHost _coordinatorHost;
    private readonly ReplicatedFacts _facts;
    private readonly IClusterObserver _observer;
    private readonly ILogger _logger;
    private ClusterFollower _follower = null!;
    private ClusterUpkeep _upkeep = null!;
    private ClusterBootstrap? _arrival;
    private ClusterMeter? _meter;

    private ClusterServer(
        ClusterSettings settings,
        ClusterMembers members,
        IClusterWork work,
        IClusterObserver observer,
        Listener listener,
        ILoggerFactory loggers,
        TimeProvider clock
    )
    {
        (_settings, _members, _work, _observer, _listener, _clock) = (settings, members, work, observer, listener, clock);
        _logger = listener.Loggers.CreateLogger<ClusterServer>();
        string folder = Path.Combine(settings.Server.Folder, "cluster");
        Directory.CreateDirectory(folder);
        _origin = new ClusterOrigin(settings, work.Purpose, folder) { MayFoundAgain = settings.BeginsWithMajority || work.HasStoredWork };
        var place = new PeerPlace
        {
            Peers = settings.Servers,
            Key = settings.Server.Key,
            Folder = folder,
            Address = settings.Server.Address,
            Port = settings.Port ?? settings.Self!.Address.Port,
            Heartbeat = settings.Heartbeat,
            Clock = clock,
        };
        void Reached(IReadOnlyList<string> servers)
        {
            // Do not report the disconnections caused by our own shutdown.
            if (!_stop.IsCancellationRequested)
            {
                observer.On(new ClusterEvent.Reaches(servers));
            }
        }

        _host = new PeerHost(place, _origin.Greeting, Reached, loggers) { Greet = _origin.Greet, IsClusterPort = true };
        _host.Others.PosesAsRelease3 = settings.PosesAsRelease3;
        _files = new ClusterFiles(work, new StagedFiles(settings.Server.Folder), _host.Others, _fatal, _logger, _stop.Token);
        var rules = new ConsensusRules(settings.Self!.Id, [settings.Self.Id], settings.Heartbeat * MissedBeats, settings.Heartbeat, Limits)
        {
            BeginsWithMajority = settings.BeginsWithMajority,
            OnlyJoins = settings.HasChangedList && !_origin.MayFoundAgain,
            Fold = (content, notes) => ReplicatedRun.Fold(_origin.Founders.Members.Length, content, notes),
        }.FoundedBy(_origin.Founders.Members.Select(m => m.Id));
        _loop = new ConsensusLoop(rules, _origin.Log.Progress, _origin.Log, _host.Others, _files, clock);
        _origin.Attach(_loop, _host.Others);
        _facts = new ReplicatedFacts(settings.Server, AgreeAsync, listener.Tokens);
        _coordinatorHost = new CoordinatorHost(settings.Server, _files, _facts, AgreeAsync, _fatal, listener, clock);
    }

    /// <summary>The HTTP or HTTPS URL for nodes, with the bound port.</summary>
    public Uri Address => _listener.Address;

    /// <summary>The URL of the HTTP/1.1 pages, or null.</summary>
    public Uri? Pages => _listener.Pages;

    /// <summary>The URL for the other servers, with the bound port.</summary>
    public Uri ClusterAddress => _host.Listener.Address;

    /// <summary>The run's outcome. Faults if state could not be persisted.</summary>
    public Task<(bool Succeeded, string Reason)> Completion { get; private set; } = null!;

    /// <summary>Whether an operator stopped the run. Restarted servers resume it.</summary>
    public bool IsStopped => _follower.IsStopped;

    /// <summary>Whether this server has ended because the cluster removed it.</summary>
    internal bool IsRemoved { get; private set; }

    /// <summary>The number of voters in the committed membership.</summary>
    internal int Voters => _members.Current.Voters.Count;

    /// <summary>The run's id, the same at every server; null before it has begun.</summary>
    public RunId? Run => _follower.Progress?.Run;

    /// <summary>The newest checkpoint, or null before the first commit.</summary>
    public string? NewestCheckpoint => _follower.Copy?.Folder.NewestCheckpoint;

    /// <summary>The best committed model and its round, or null before the first evaluation.</summary>
    public (string Path, Round Round)? Best => _follower.Copy?.Folder.Best is { Path: { } path, Round: { } round } ? (path, round) : null;

    /// <summary>Hands the run over to the other servers, allowing a round that is open here the given time to finish.</summary>
    public async Task StopAsync(TimeSpan patience = default)
    {
        _listener.EndReadiness();
        await _coordinatorHost.StopAsync(patience);
        await _stop.CancelAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(Completion ?? Task.CompletedTask);
        await _host.DisposeAsync();
        _coordinatorHost.Dispose();
        await _listener.DisposeAsync();
        _meter?.Dispose();
        _follower?.Dispose();
        _origin.Dispose();
        _stop.Dispose();
    }

    /// <summary>Restores state from the folder; throws if that state is incompatible.</summary>
    private void Resume()
    {
        _follower = new ClusterFollower(_settings, _origin, _members, _work, _files, _facts, _coordinatorHost, _observer, _logger);
        _arrival = _follower.HasBegun ? null : new ClusterBootstrap(_settings, new(_work.Bring()) { Tokens = { _listener.Tokens.All } });
        _listener.Tokens.Replicator = new TokenReplicator(_settings.Self!.Id, _loop, _follower, _listener);
        _work.Meet(_loop, _host.Others, _follower, _files, _listener);
        var steering = new MembershipSteering(_settings, _origin, _members, _host, _loop, _observer);
        var adminTokens = new SharedAdminTokens(_settings, _members, _host.Others, _follower);
        _listener.Tokens.IsAnnounced = adminTokens.IsAnnounced;
        _upkeep = new ClusterUpkeep(_settings, steering, adminTokens, _loop, _host.Others, _follower, _files, _listener, _clock, _logger);
        _upkeep.Update();
        var watch = new ClusterWatch(_settings, _loop, _host.Others, _follower, _upkeep, _clock);
        (_host.Others.Agreement, _listener.Current.Servers, _meter) = (
            () => (_loop.Standing.Agreed, _loop.Standing.Counts),
            watch,
            new ClusterMeter(watch.Look)
        );
        _listener.Readiness.Ask(watch.Objection);
    }

    private async Task BeginAsync(Action<ILoggingBuilder> logging)
    {
        await _host.ListenAsync(
            (keys, greeting) =>
                new AgreementService(keys, greeting, _host.Others, _loop, Propose, _files.Supply, _stop.Token, _work.ObjectionTo)
                {
                    FinishedJob = _work.Recall,
                    Origin = _origin,
                    HearRoster = _listener.Members.Hear,
                },
            logging
        );
        Completion = RunAsync();
    }

    private async Task<(bool Succeeded, string Reason)> RunAsync()
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var agreeing = _loop.RunAsync(_follower, ending.Token);
        var arriving = _arrival?.TellAsync(_loop, _follower, _clock, ending.Token) ?? Task.CompletedTask;
        var catching = _work.CatchUpAsync(ending.Token);
        _host.Others.Start();
        var staying = _upkeep.RunAsync(ending.Token);
        using var rosters = new RosterGossip(_settings.Server.Rosters, _host.Others, _clock);
        try
        {
            var first = await Task.WhenAny(agreeing, staying, _fatal.Task, _follower.Outcome);
            if (first == _fatal.Task)
            {
                throw new IOException($"The run cannot continue here: {(await _fatal.Task).Message}", await _fatal.Task);
            }

            await first;
            if (first == staying)
            {
                IsRemoved = true;
                _observer.On(new ClusterEvent.Removed());
                return (false, "This server was removed from the cluster");
            }

            await FarewellAsync();
            return await _follower.Outcome;
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(agreeing, arriving, catching, staying, _follower.FinishAsync())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Proposes an entry forwarded by another server. Only bootstrap entries may be forwarded.</summary>
    private void Propose(ReadOnlyMemory<byte> note)
    {
        try
        {
            if (ReplicatedRun.Parse(note).NoteCase is ClusterNote.NoteOneofCase.Arrival or ClusterNote.NoteOneofCase.Begin)
            {
                _loop.Propose(note);
            }
        }
        catch (InvalidDataException e)
        {
            throw new WireFormatException(e.Message);
        }
    }

    private Task AgreeAsync(ClusterNote note) => _loop.AgreeAsync(new Agreement.Noted(note.ToByteArray()));

    /// <summary>Lingers for servers that have not seen the end: they may need this one for a quorum or for the final model.</summary>
    private async Task FarewellAsync()
    {
        long began = _clock.GetTimestamp();
        bool hasAll = false;
        while ((!hasAll || _host.Others.Unfinished) && _clock.GetElapsedTime(began) < _settings.Farewell)
        {
            if (!hasAll && _files.FetchLast())
            {
                hasAll = true;
                _host.Others.Finish();
            }

            await Task.Delay(_settings.Heartbeat, _clock, _stop.Token);
        }
    }
}
