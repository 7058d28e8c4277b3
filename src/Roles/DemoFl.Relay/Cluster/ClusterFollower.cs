using System.Collections.Immutable;
using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Consensus;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Applies the committed log on this server, even while it is the coordinator: updates the run's replica, the jobs and the admissions,
/// and starts or stops coordinating. Only the consensus loop calls the methods of <see cref="IAgreementListener"/>.
/// </summary>
internal sealed class ClusterFollower : IAgreementListener, IDisposable
{
    private readonly ClusterSettings _settings;
    private readonly ClusterOrigin _origin;
    private readonly IClusterWork _work;
    private readonly ClusterFiles _files;
    private readonly ReplicatedFacts _facts;
    private readonly CoordinatorHost _coordinatorHost;
    private readonly IClusterObserver _observer;
    private readonly ILogger _logger;
    private readonly TaskCompletionSource<(bool Succeeded, string Reason)> _outcome = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The index of the last stored entry when this process started, committed or not.</summary>
    private readonly long _lastIndexAtStart;

    /// <summary>The highest round that those entries open. A journal that has reached it has not continued standalone.</summary>
    private readonly Round _highestRoundAtStart;

    /// <summary>The replicated state after all entries up to <see cref="_lastApplied"/>.</summary>
    private ReplicatedRun _committed;

    /// <summary>The index of the last applied entry. Entries up to it are ignored if they are delivered again.</summary>
    private long _lastApplied;

    /// <summary>The run's end, if it was logged after this process started and no journal record has followed; otherwise null.</summary>
    private RunOutcome? _ended;

    /// <summary>The latest evaluation. It includes its job, so that other threads read both at once.</summary>
    private volatile Evaluation? _evaluation;

    /// <exception cref="InvalidDataException">The folder holds another run.</exception>
    public ClusterFollower(
        ClusterSettings settings,
        ClusterOrigin origin,
        ClusterMembers members,
        IClusterWork work,
        ClusterFiles files,
        ReplicatedFacts facts,
        CoordinatorHost coordinatorHost,
        IClusterObserver observer,
        ILogger logger
    )
    {
        _settings = settings;
        _origin = origin;
        _work = work;
        _files = files;
        _facts = facts;
        _coordinatorHost = coordinatorHost;
        _observer = observer;
        _logger = logger;
        Members = members;

        var log = origin.Log.Progress;
        _committed = ReplicatedRun.Read(log.Snapshot.Content, origin.Founders.Members.Length);
        _lastApplied = Math.Max(log.Snapshot.Last.Index, log.Committed);
        _lastIndexAtStart = log.Snapshot.Last.Index + log.Entries.Length;
        var uncommittedFiles = new List<LargeFile>();
        foreach (var stored in log.Entries)
        {
            var noted = stored.Agreement as Agreement.Noted;
            var entry = noted is null ? new ClusterNote() : ReplicatedRun.Parse(noted.Content);
            ulong openedRound = entry.Record?.RoundOpened?.Round ?? 0;
            _highestRoundAtStart = new Round(Math.Max(_highestRoundAtStart.Value, openedRound));
            var namedFiles = ClusterFiles.FilesOf(entry);
            if (stored.Index <= _lastApplied)
            {
                _committed.Take(entry);
            }
            else
            {
                uncommittedFiles.AddRange(namedFiles);
            }
        }

        Rebuild();
        _files.Fetch(uncommittedFiles);
    }

    public ClusterMembers Members { get; }

    public AdminTokens AdminTokens => _committed.AdminTokens;

    /// <summary>An operator has ended the run.</summary>
    public bool IsStopped => _ended is { Stopped: true };

    /// <summary>How the run ended.</summary>
    public Task<(bool Succeeded, string Reason)> Outcome => _outcome.Task;

    /// <summary>The local replica of the open run; null if there is none, or its job cannot be loaded here. For any thread.</summary>
    public RunReplica? Replica { get; private set; }

    /// <summary>Whether the cluster has bootstrapped its initial state.</summary>
    public bool HasBegun => _committed.HasBegun;

    /// <summary>Completes when the cluster has bootstrapped.</summary>
    public Task Begun => _begun.Task;

    /// <summary>Progress of the latest run; null before the first run. Readable from any thread.</summary>
    public RunProgress? Progress => _committed.Progress;

    /// <summary>The latest run's job. Readable from any thread.</summary>
    public uint Job => _committed.Job;

    /// <summary>Whether the servers wait for a job; from any thread.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>The latest evaluation if it is of this job, or null. For any thread.</summary>
    public Judged? LastEvaluationOf(uint job)
    {
        var last = _evaluation;
        return last?.Job == job ? last.Figures : null;
    }

    /// <summary>Number of servers that have proposed an initial state.</summary>
    public int Arrived => _committed.Arrived;

    /// <summary>Compares the folder's jobs with the cluster's, once this server is a voter and has applied its log.</summary>
    /// <exception cref="InvalidDataException">The folder has jobs that the cluster never had.</exception>
    public void RequireSharedJobs(MemberStanding standing)
    {
        if (standing.Counts && standing.Agreed >= _lastIndexAtStart)
        {
            _work.RequireSharedJobs();
        }
    }

    /// <summary>Does nothing, because the constructor has replayed the stored log.</summary>
    public void Recall(ConsensusSnapshot state) { }

    /// <summary>Publishes the run's end after a batch of committed entries, within which a later one could cancel it.</summary>
    public void Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds)
    {
        if (_ended is { } ended)
        {
            _outcome.TrySetResult((ended.Succeeded, ended.Reason));
        }
    }

    /// <summary>Applies one committed entry.</summary>
    public void Noted(long index, ReadOnlyMemory<byte> note)
    {
        if (index <= _lastApplied)
        {
            return;
        }

        _lastApplied = index;
        bool hadBegun = HasBegun;
        bool wasOpen = _committed.IsOpen;
        var entry = ReplicatedRun.Parse(note);
        _committed.Take(entry);

        bool bootstraps = HasBegun && !hadBegun;
        bool beginsJob = entry.JobBegun is not null;

        // Resuming the latest job reopens its run.
        bool reopensRun = _committed.IsOpen && !wasOpen;
        if (bootstraps || beginsJob || reopensRun)
        {
            Rebuild();
        }
        else
        {
            Apply(entry);
        }

        OpenReplica();

        // Ignore an end that was logged before this process started: the coordinator decides afresh whether the run is finished.
        if (entry.Ended is not null && index > _lastIndexAtStart)
        {
            _ended = entry.Ended;
        }
        else if (entry.Record is not null)
        {
            _ended = null;
        }
    }

    /// <summary>Installs a snapshot in place of entries that this server has missed.</summary>
    public void Skipped(ConsensusSnapshot to)
    {
        _committed = ReplicatedRun.Read(to.Content, _origin.Founders.Members.Length);
        _lastApplied = to.Last.Index;
        Rebuild();
    }

    public void WaitsToCount() => _observer.On(new ClusterEvent.WaitsToCount());

    public void Counts() => _observer.On(new ClusterEvent.Counts());

    public void RolledBack(ConsensusEffect.RolledBack rollback)
    {
        string witness = Members.NameOf(rollback.Witness);
        RollbackLog.Warn(_logger, rollback.Stored, rollback.Acknowledged, witness);
        _observer.On(new ClusterEvent.RolledBack(witness, rollback.Stored, rollback.Acknowledged));
    }

    public void Follows(NodeId coordinator)
    {
        bool isSelf = coordinator == _settings.Self!.Id;
        string name = Members.NameOf(coordinator);
        _coordinatorHost.Follows(isSelf ? null : name);
        Log.Follows(_logger, name);
        _observer.On(new ClusterEvent.Follows(name, isSelf));
    }

    /// <summary>Starts coordinating after this server has won an election.</summary>
    public void TookOffice(ConsensusSnapshot state)
    {
        if (_ended is null)
        {
            _coordinatorHost.Take(async whileElected =>
            {
                await Begun.WaitAsync(whileElected);
                await _work.ServeAsync(_coordinatorHost, this, whileElected);
            });
        }
    }

    public void LeftOffice() => _coordinatorHost.Leave();

    /// <summary>Waits for pending background work.</summary>
    public Task FinishAsync() => Replica?.FinishAsync() ?? Task.CompletedTask;

    public void Dispose() => Replica?.Dispose();

    /// <summary>Updates the local state for an entry that <see cref="_committed"/> already includes.</summary>
    private void Apply(ClusterNote entry)
    {
        bool isOfOpenRun = _committed.IsOpen && _committed.Job == entry.Of;
        if (entry.Record is { } record && isOfOpenRun)
        {
            ApplyJournalRecord(record);
        }
        else if (entry.Tokens is not null && HasBegun)
        {
            _facts.Take(_committed.Tokens);
        }
        else if (entry.Fact is { } fact)
        {
            ApplyFact(fact);
        }
        else if (entry.Job is not null || entry.JobDeleted > 0)
        {
            ApplyJobChange(entry.Job);
        }
        else if (entry.Ended is { } ended)
        {
            Replica?.End(ended.Succeeded, ended.Reason);
        }
    }

    private void ApplyJournalRecord(JournalRecord record)
    {
        Replica?.Take(record);
        _files.Follow(_committed.Job, _committed.Progress);
        if (record.RoundCommitted is { } commit && !commit.IsRewind() && _coordinatorHost.MayLog(Job))
        {
            var agreed = new ClusterEvent.RoundAgreed(new Round(commit.Round), (int)commit.Parties);
            _observer.On(agreed);
        }
    }

    /// <param name="changed">The job's new record; null if a job was deleted.</param>
    private void ApplyJobChange(JobEntry? changed)
    {
        if (!_committed.IsOpen)
        {
            CloseReplica();
        }

        PublishJobs(changed);
    }

    private void PublishJobs(JobEntry? changed)
    {
        bool hasUnfinishedJob = _committed.Jobs.Any(listed => !JobStore.IsOver(listed.Job));
        bool hostsSingleRun = _committed.Job == 0 && _committed.Progress is not null;
        IsIdle = HasBegun && !hasUnfinishedJob && !hostsSingleRun;
        _work.Take(_committed, changed);
    }

    /// <summary>Opens the run's replica as soon as its job can be loaded. Until then its large files are staged.</summary>
    private void OpenReplica()
    {
        if (Replica is not null || !_committed.IsOpen)
        {
            return;
        }

        var creation = _committed.Journal[0].RunCreated;
        if (_work.JobOf(_committed.Job, creation) is not { } job)
        {
            return;
        }

        RunReplica.SetAsideDamagedJournal(job.Folder, _logger);
        RunReplica.SetAsideDamagedBest(job.Folder, _logger);
        var retention = new Retention { OlderCheckpoints = _settings.Server.OlderCheckpoints };
        Replica = RunReplica.Of(job, _committed, _highestRoundAtStart, _files, retention);
        _files.Unstage();
        foreach (var fact in _committed.Facts.Where(f => f.Admission is null))
        {
            ApplyFact(fact);
        }
    }

    private void CloseReplica()
    {
        var replica = Replica;
        Replica = null;
        replica?.Dispose();
        _files.Follow(_committed.Job, _committed.IsOpen ? _committed.Progress : null);
    }

    /// <summary>Rebuilds the local state from the committed state.</summary>
    private void Rebuild()
    {
        CloseReplica();
        PublishJobs(changed: null);
        _evaluation = null;
        _facts.Forget();
        foreach (var fact in _committed.Facts)
        {
            ApplyFact(fact);
        }

        OpenReplica();
        if (HasBegun)
        {
            _facts.Take(_committed.Tokens);
            _begun.TrySetResult();
        }
    }

    private void ApplyFact(RunFact fact)
    {
        _facts.Take(fact);
        if (fact.Judged is { } evaluated)
        {
            _evaluation = new Evaluation(Job, evaluated.Judged);
            Replica?.Take(evaluated, _committed.Progress!);
        }

        if (fact.Reported is { } reported && Replica?.Job.Number == reported.Of)
        {
            Replica.Take(reported);
        }
    }

    private sealed record Evaluation(uint Job, Judged Figures);
}
