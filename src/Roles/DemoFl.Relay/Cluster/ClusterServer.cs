using DemoFl.Identity;
using DemoFl.Mesh.Consensus;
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
internal sealed partial class ClusterServer : IAsyncDisposable
{
    /// <summary>The election timeout, in heartbeats.</summary>
    private const int MissedBeats = 4;

    /// <summary>A thousand nodes may join at once, and each join is a log entry.</summary>
    private static readonly ConsensusLimits Limits = new(Uncommitted: 16_384);

    private readonly CancellationTokenSource _stop = new();

    /// <summary>The first failure of a background task that this server cannot survive. It faults <see cref="Completion"/>.</summary>
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly ClusterSettings _settings;
    private readonly IClusterWork _work;
    private readonly TimeProvider _clock;
    private readonly ClusterOrigin _origin;
    private readonly ClusterMembers _members;
    private readonly ConsensusLoop _loop;
    private readonly ClusterFiles _files;
    private readonly CoordinatorHost _coordinatorHost;
    private readonly ReplicatedFacts _facts;
    private readonly IClusterObserver _observer;
    private readonly ILogger _logger;

    /// <summary>The port for the other servers, and the connections to them.</summary>
    private readonly PeerHost _peers;

    /// <summary>The ports for nodes, users and browsers.</summary>
    private readonly Listener _listener;

    // Set once by Restore. They are null only while a server that failed to start is disposed of.
    private ClusterFollower _follower = null!;
    private ClusterUpkeep _upkeep = null!;
    private ClusterMeter? _meter;

    /// <summary>Proposes this server's initial state; null if its log shows that the cluster has bootstrapped.</summary>
    private ClusterBootstrap? _bootstrap;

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
        _settings = settings;
        _members = members;
        _work = work;
        _observer = observer;
        _listener = listener;
        _clock = clock;
        _logger = listener.Loggers.CreateLogger<ClusterServer>();

        string folder = Path.Combine(settings.Server.Folder, "cluster");
        Directory.CreateDirectory(folder);
        bool mayFoundAgain = settings.BeginsWithMajority || work.HasStoredWork;
        _origin = new ClusterOrigin(settings, work.Purpose, folder) { MayFoundAgain = mayFoundAgain };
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
        _peers = new PeerHost(place, _origin.Greeting, ReportReachable, loggers) { Greet = _origin.Greet, IsClusterPort = true };
        var staged = new StagedFiles(settings.Server.Folder);
        _files = new ClusterFiles(work, staged, _peers.Others, _failure, _logger, _stop.Token);

        var log = _origin.Log;
        _loop = new ConsensusLoop(CreateRules(), log.Progress, log, _peers.Others, _files, clock);
        _origin.Attach(_loop, _peers.Others);
        _facts = new ReplicatedFacts(settings.Server, CommitAsync, listener.Tokens);
        _coordinatorHost = new CoordinatorHost(settings.Server, _files, _facts, CommitAsync, _failure, listener, clock);
    }

    /// <summary>The HTTP or HTTPS URL for nodes, with the bound port.</summary>
    public Uri Address => _listener.Address;

    /// <summary>The URL of the HTTP/1.1 pages, or null.</summary>
    public Uri? Pages => _listener.Pages;

    /// <summary>The URL for the other servers, with the bound port.</summary>
    public Uri ClusterAddress => _peers.Listener.Address;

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
    public string? NewestCheckpoint => _follower.Replica?.Folder.NewestCheckpoint;

    /// <summary>The best committed model and its round, or null before the first evaluation.</summary>
    public (string Path, Round Round)? Best =>
        _follower.Replica?.Folder.Best is { Path: { } path, Round: { } round } ? (path, round) : null;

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
        await _peers.DisposeAsync();
        _coordinatorHost.Dispose();
        await _listener.DisposeAsync();
        _meter?.Dispose();
        _follower?.Dispose();
        _origin.Dispose();
        _stop.Dispose();
    }

    private ConsensusRules CreateRules()
    {
        var self = _settings.Self!.Id;
        var electionTimeout = _settings.Heartbeat * MissedBeats;
        var rules = new ConsensusRules(self, [self], electionTimeout, _settings.Heartbeat, Limits)
        {
            BeginsWithMajority = _settings.BeginsWithMajority,
            OnlyJoins = _settings.HasChangedList && !_origin.MayFoundAgain,
            Fold = (snapshot, entries) => ReplicatedRun.Fold(_origin.Founders.Members.Length, snapshot, entries),
        };
        return rules.FoundedBy(_origin.Founders.Members.Select(founder => founder.Id));
    }

    private void ReportReachable(IReadOnlyList<string> servers)
    {
        // Do not report the disconnections caused by our own shutdown.
        if (!_stop.IsCancellationRequested)
        {
            _observer.On(new ClusterEvent.Reaches(servers));
        }
    }

    /// <summary>Restores state from the folder; throws if that state is incompatible.</summary>
    private void Restore()
    {
        _follower = new ClusterFollower(_settings, _origin, _members, _work, _files, _facts, _coordinatorHost, _observer, _logger);
        if (!_follower.HasBegun)
        {
            var initialState = new Arrival(_work.Bring()) { Tokens = { _listener.Tokens.All } };
            _bootstrap = new ClusterBootstrap(_settings, initialState);
        }

        _listener.Tokens.Replicator = new TokenReplicator(_settings.Self!.Id, _loop, _follower, _listener);
        _work.Meet(_loop, _peers.Others, _follower, _files, _listener);

        var steering = new MembershipSteering(_settings, _origin, _members, _peers, _loop, _observer);
        var adminTokens = new SharedAdminTokens(_settings, _members, _peers.Others, _follower);
        _listener.Tokens.IsAnnounced = adminTokens.IsAnnounced;
        _upkeep = new ClusterUpkeep(_settings, steering, adminTokens, _loop, _peers.Others, _follower, _files, _listener, _clock, _logger);
        _upkeep.Update();

        var watch = new ClusterWatch(_settings, _loop, _peers.Others, _follower, _upkeep, _clock);
        _meter = new ClusterMeter(watch.Look);
        _peers.Others.Agreement = () => (_loop.Standing.Agreed, _loop.Standing.Counts);
        _listener.Current.Servers = watch;
        _listener.Readiness.Ask(watch.Objection);
    }

    private async Task JoinClusterAsync(Action<ILoggingBuilder> logging)
    {
        await _peers.ListenAsync(CreateService, logging);
        Completion = RunAsync();
    }

    private AgreementService CreateService(PinnedKeys keys, Greeting greeting) =>
        new(keys, greeting, _peers.Others, _loop, Propose, _files.Supply, _stop.Token, _work.ObjectionTo)
        {
            FinishedJob = _work.Recall,
            Origin = _origin,
            HearRoster = _listener.Members.Hear,
        };

    /// <summary>Takes part in the cluster until the run ends, or this server fails, is stopped or is removed.</summary>
    private async Task<(bool Succeeded, string Reason)> RunAsync()
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var consensus = _loop.RunAsync(_follower, ending.Token);
        var bootstrap = _bootstrap?.TellAsync(_loop, _follower, _clock, ending.Token) ?? Task.CompletedTask;
        var catchUp = _work.CatchUpAsync(ending.Token);
        _peers.Others.Start();
        var untilRemoved = _upkeep.RunAsync(ending.Token);
        using var rosters = new RosterGossip(_settings.Server.Rosters, _peers.Others, _clock);
        try
        {
            var first = await Task.WhenAny(consensus, untilRemoved, _failure.Task, _follower.Outcome);
            if (first == _failure.Task)
            {
                var failure = await _failure.Task;
                throw new IOException($"The run cannot continue here: {failure.Message}", failure);
            }

            // Throws if the task has failed or was cancelled.
            await first;
            if (first == untilRemoved)
            {
                IsRemoved = true;
                _observer.On(new ClusterEvent.Removed());
                return (false, "This server was removed from the cluster");
            }

            await LingerAsync();
            return await _follower.Outcome;
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(consensus, bootstrap, catchUp, untilRemoved, _follower.FinishAsync())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Proposes an entry forwarded by another server. Only bootstrap entries may be forwarded.</summary>
    private void Propose(ReadOnlyMemory<byte> entry)
    {
        try
        {
            if (ReplicatedRun.Parse(entry).NoteCase is ClusterNote.NoteOneofCase.Arrival or ClusterNote.NoteOneofCase.Begin)
            {
                _loop.Propose(entry);
            }
        }
        catch (InvalidDataException e)
        {
            throw new WireFormatException(e.Message);
        }
    }

    private Task CommitAsync(ClusterNote entry)
    {
        var agreement = new Agreement.Noted(entry.ToByteArray());
        return _loop.AgreeAsync(agreement);
    }

    /// <summary>Lingers for servers that have not seen the end: they may need this one for a quorum or for the final model.</summary>
    private async Task LingerAsync()
    {
        long began = _clock.GetTimestamp();
        bool hasFinalFiles = false;
        while ((!hasFinalFiles || _peers.Others.Unfinished) && HasTimeLeft())
        {
            if (!hasFinalFiles && _files.FetchLast())
            {
                hasFinalFiles = true;
                _peers.Others.Finish();
            }

            await Task.Delay(_settings.Heartbeat, _clock, _stop.Token);
        }

        bool HasTimeLeft() => _clock.GetElapsedTime(began) < _settings.Farewell;
    }
}
