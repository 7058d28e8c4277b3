using System.Collections.Immutable;
using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Consensus;
using DemoFl.Protocol;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>Applies the committed log on this server: updates run replicas and admissions, and starts or stops coordinating.</summary>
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
    private readonly long _lastAtStart;
    private readonly Round _longest;
    private ReplicatedRun _shared;
    private long _last;
    private RunOutcome? _ended;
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
        (_settings, _work, _files, _facts, _coordinatorHost, _observer, _logger) = (
            settings,
            work,
            files,
            facts,
            coordinatorHost,
            observer,
            logger
        );
        (_origin, Members, var progress) = (origin, members, origin.Log.Progress);
        _shared = ReplicatedRun.Read(progress.Snapshot.Content, origin.Founders.Members.Length);
        _last = Math.Max(progress.Snapshot.Last.Index, progress.Committed);
        _lastAtStart = progress.Snapshot.Last.Index + progress.Entries.Length;
        var unsettled = new List<LargeFile>();
        foreach (var entry in progress.Entries)
        {
            var note = entry.Agreement is Agreement.Noted noted ? ReplicatedRun.Parse(noted.Content) : new ClusterNote();
            _longest = new Round(Math.Max(_longest.Value, note.Record?.RoundOpened?.Round ?? 0));
            var named = ClusterFiles.FilesOf(note);
            if (entry.Index <= _last)
            {
                _shared.Take(note);
            }
            else
            {
                unsettled.AddRange(named);
            }
        }

        Resume();
        _files.Fetch(unsettled);
    }

    public ClusterMembers Members { get; }

    public AdminTokens AdminTokens => _shared.AdminTokens;

    /// <summary>An operator has ended the run.</summary>
    public bool IsStopped => _ended is { Stopped: true };

    /// <summary>How the run ended.</summary>
    public Task<(bool Succeeded, string Reason)> Outcome => _outcome.Task;

    /// <summary>The local replica of the open run; null if there is none, or its job cannot be loaded here. Readable from any thread.</summary>
    public RunReplica? Copy { get; private set; }

    /// <summary>Whether the cluster has bootstrapped its initial state.</summary>
    public bool HasBegun => _shared.HasBegun;

    /// <summary>Completes when the cluster has bootstrapped.</summary>
    public Task Begun => _begun.Task;

    /// <summary>Progress of the latest run; null before the first run. Readable from any thread.</summary>
    public RunProgress? Progress => _shared.Progress;

    /// <summary>The latest run's job. Readable from any thread.</summary>
    public uint Job => _shared.Job;

    /// <summary>Whether the servers wait for a job; from any thread.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>The latest evaluation if it is of this job, or null. For any thread.</summary>
    public Judged? LastEvaluationOf(uint job) => _evaluation is { } last && last.Job == job ? last.Figures : null;

    /// <summary>Number of servers that have proposed an initial state.</summary>
    public int Arrived => _shared.Arrived;

    /// <summary>Compares the folder's jobs with the cluster's, once this server is a voter and has applied its log.</summary>
    /// <exception cref="InvalidDataException">The folder has jobs that the cluster never had.</exception>
    public void RequireSharedJobs(MemberStanding standing)
    {
        if (standing.Counts && standing.Agreed >= _lastAtStart)
        {
            _work.RequireSharedJobs();
        }
    }

    public void Recall(ConsensusSnapshot state) { }

    public void Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds)
    {
        if (_ended is { } ended)
        {
            _outcome.TrySetResult((ended.Succeeded, ended.Reason));
        }
    }

    public void Noted(long index, ReadOnlyMemory<byte> note)
    {
        if (index <= _last)
        {
            return;
        }

        _last = index;
        var (hadBegun, wasOpen, taken) = (HasBegun, _shared.IsOpen, ReplicatedRun.Parse(note));
        _shared.Take(taken);

        // Resuming the latest job reopens its run.
        if ((HasBegun && !hadBegun) || taken.JobBegun is not null || (_shared.IsOpen && !wasOpen))
        {
            Resume();
        }
        else if (taken.Record is { } record && _shared.IsOpen && _shared.Job == taken.Of)
        {
            Copy?.Take(record);
            _files.Follow(_shared.Job, _shared.Progress);
            if (record.RoundCommitted is { } commit && !commit.IsRewind() && _coordinatorHost.MayLog(Job))
            {
                _observer.On(new ClusterEvent.RoundAgreed(new Round(commit.Round), (int)commit.Parties));
            }
        }
        else if (taken.Tokens is not null && HasBegun)
        {
            _facts.Take(_shared.Tokens);
        }
        else if (taken.Fact is { } fact)
        {
            Take(fact);
        }
        else if (taken.Job is not null || taken.JobDeleted > 0)
        {
            // A coordinator of release 2 replicates no final report.
            if (taken.Job is { Results.Count: 0 } entry && JobStore.IsOver(entry) && Copy?.Job.Number == entry.Number)
            {
                Copy.End(entry.State == JobState.Succeeded, entry.Reason);
            }

            if (!_shared.IsOpen)
            {
                Detach();
            }

            TakeJobs(taken.Job);
        }
        else if (taken.Ended is { } ended)
        {
            Copy?.End(ended.Succeeded, ended.Reason);
        }

        Attach();

        // Ignore an end that was logged before this process started: the coordinator decides afresh whether the run is finished. A later
        // journal record also cancels an end.
        _ended =
            taken.Ended is not null && index > _lastAtStart ? taken.Ended
            : taken.Record is null ? _ended
            : null;
    }

    public void Skipped(ConsensusSnapshot to)
    {
        (_shared, _last) = (ReplicatedRun.Read(to.Content, _origin.Founders.Members.Length), to.Last.Index);
        Resume();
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
    public Task FinishAsync() => Copy?.FinishAsync() ?? Task.CompletedTask;

    public void Dispose() => Copy?.Dispose();

    private void TakeJobs(JobEntry? changed)
    {
        IsIdle = _shared.Jobs.All(j => JobStore.IsOver(j.Job)) && (_shared.Job > 0 || _shared.Progress is null) && HasBegun;
        _work.Take(_shared, changed);
    }

    /// <summary>Opens the run's replica as soon as its job can be loaded. Until then its large files are staged.</summary>
    private void Attach()
    {
        if (Copy is not null || !_shared.IsOpen || _work.JobOf(_shared.Job, _shared.Journal[0].RunCreated) is not { } job)
        {
            return;
        }

        RunReplica.SetAsideDamagedJournal(job.Folder, _logger);
        RunReplica.SetAsideDamagedBest(job.Folder, _logger);
        Copy = RunReplica.Of(job, _shared, _longest, _files, new Retention { OlderCheckpoints = _settings.Server.OlderCheckpoints });
        _files.Unstage();
        foreach (var fact in _shared.Facts.Where(f => f.Admission is null))
        {
            Take(fact);
        }
    }

    private void Detach()
    {
        var copy = Copy;
        Copy = null;
        copy?.Dispose();
        _files.Follow(_shared.Job, _shared.IsOpen ? _shared.Progress : null);
    }

    /// <summary>Rebuilds the local state from the committed state.</summary>
    private void Resume()
    {
        Detach();
        TakeJobs(changed: null);
        _evaluation = null;
        _facts.Forget();
        foreach (var fact in _shared.Facts)
        {
            Take(fact);
        }

        Attach();
        if (HasBegun)
        {
            _facts.Take(_shared.Tokens);
            _begun.TrySetResult();
        }
    }

    private void Take(RunFact fact)
    {
        _facts.Take(fact);
        if (fact.Judged is { } evaluated)
        {
            _evaluation = new Evaluation(Job, evaluated.Judged);
            Copy?.Take(evaluated, _shared.Progress!);
        }

        if (fact.Reported is { } news && Copy?.Job.Number == news.Of)
        {
            Copy.Take(news);
        }
    }

    private sealed record Evaluation(uint Job, Judged Figures);
}
