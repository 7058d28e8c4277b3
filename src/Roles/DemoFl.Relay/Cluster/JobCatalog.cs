using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>Mirrors the committed jobs into the local store. Changed by the consensus loop, and readable from any thread.</summary>
internal sealed class JobCatalog(JobStore store, StagedFiles staged)
{
    private const string Remedy =
        "To restore this folder's jobs, stop all servers, delete 'cluster' in this one's folder, and start the others with empty folders. "
        + "To follow the cluster instead, keep this folder and start with a new one.";

    private readonly Lock _gate = new();
    private bool _hasBegun;
    private volatile JobNumbering _numbering = new();
    private volatile SharedJob[] _jobs = [];
    private volatile TaskCompletionSource _change = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the next entry about jobs has been applied.</summary>
    public Task Change => _change.Task;

    /// <summary>Finished jobs that this server has missed, and that the committed state no longer lists.</summary>
    public IEnumerable<uint> Missed
    {
        get
        {
            var unlisted = _numbering.Existing().Except(_jobs.Select(j => j.Job.Number));
            return unlisted.Where(number => store.Find(number) is null);
        }
    }

    /// <summary>The files that suspended jobs resume from.</summary>
    public IEnumerable<LargeFile> SuspendedFiles =>
        _jobs
            .Where(j => !JobStore.IsOver(j.Job))
            .SelectMany(j => LargeFile.Of(j.Job.Number, j.Run.LastOrDefault()?.RunSnapshot?.LastCommit));

    /// <summary>Strips the server-local folder from a job for replication.</summary>
    public static JobEntry Shared(JobEntry job) => new(job) { Folder = "" };

    /// <summary>Orders the records of one job: by resumption, then by whether its results are final, then by deletion.</summary>
    public static (long Resumed, bool IsFinal, bool IsDeleted) StageOf(JobEntry job) =>
        (job.ResumedUnixMs, job.Results.Count > 0, job.IsDeleted);

    /// <summary>The journal of a suspended, failed or stopped job; empty for others.</summary>
    public IReadOnlyList<JournalRecord> SuspendedRun(uint number) => Array.Find(_jobs, j => j.Job.Number == number)?.Run ?? [];

    /// <inheritdoc cref="IClusterWork.IsSettled"/>
    public bool IsSettled(uint number) => _numbering.IsDeleted(number) || store.Find(number) is { Results.Count: > 0 };

    /// <inheritdoc cref="IClusterWork.Take"/>
    /// <exception cref="InvalidDataException">This server accepted different jobs while standalone.</exception>
    public void Take(ReplicatedRun shared, JobEntry? changed)
    {
        lock (_gate)
        {
            var unchanged = new HashSet<SharedJob>(_jobs, ReferenceEqualityComparer.Instance);
            _jobs = [.. shared.Jobs];
            _numbering = shared.Numbering.Clone();
            _hasBegun = shared.HasBegun;
            foreach (var listed in _jobs.Where(j => !unchanged.Contains(j)))
            {
                Take(listed.Job);
            }

            if (changed is not null)
            {
                Take(changed);
            }

            store.Reserve(_numbering.Last);
            foreach (var job in store.Shown.Where(j => j.Number <= _numbering.Last))
            {
                if (_numbering.IsDeleted(job.Number))
                {
                    store.Remove(job.Number);
                }
                else if (!JobStore.IsOver(job) && !_jobs.Any(j => j.Job.Number == job.Number))
                {
                    // Only finished jobs are evicted, so this record is stale and must not run.
                    store.Hide(job.Number);
                }
            }

            staged.Sweep(IsSettled);
            Interlocked.Exchange(ref _change, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <inheritdoc cref="IClusterWork.RequireSharedJobs"/>
    public void RequireShared()
    {
        lock (_gate)
        {
            if (_hasBegun && store.LastNumber > _numbering.Last && Array.Find(store.All, j => j.Number > _numbering.Last) is { } job)
            {
                throw new InvalidDataException($"{job.Folder} is a job that the cluster never had. {Remedy}");
            }
        }
    }

    /// <summary>Stores a finished job that a peer has supplied, unless it was deleted meanwhile.</summary>
    public void Restore(JobEntry job)
    {
        lock (_gate)
        {
            if (!_numbering.IsDeleted(job.Number))
            {
                Take(job);
            }
        }
    }

    /// <summary>The jobs accepted while standalone, with the runs of the unfinished ones.</summary>
    public Arrival Bring()
    {
        var jobs = store.All;
        int room = ReplicatedRun.MaxJobsBytes;
        var brought = new Arrival
        {
            GoesOn = store.LastNumber > 0,
            Numbering = new JobNumbering { Last = store.LastNumber },
        };
        foreach (uint gone in brought.Numbering.Existing().Except(store.Shown.Select(j => j.Number)).ToArray())
        {
            brought.Numbering.Delete(gone);
        }

        var fitting = Enumerable
            .Reverse(jobs)
            .Where(job =>
            {
                room -= job.CalculateSize();
                return room > 0 || !JobStore.IsOver(job);
            });
        brought.Jobs.AddRange(fitting.Reverse().Select(WithRun));
        var firstUnfinished = Array.Find(jobs, job => !JobStore.IsOver(job));
        string? journal = firstUnfinished is null ? null : JournalOf(firstUnfinished);
        if (File.Exists(journal))
        {
            brought.Run.AddRange(JournalSnapshot.Compacted(Journal.Peek(journal).Records, journal));
        }

        return brought;
    }

    private string JournalOf(JobEntry job) => Path.Combine(store.FolderOf(job.Number), RunFiles.Journal);

    private SharedJob WithRun(JobEntry job)
    {
        if (JobStore.IsOver(job) || JobFolder.ProgressIn(store.FolderOf(job.Number)) is not { } progress)
        {
            return new SharedJob { Job = Shared(job) };
        }

        return new SharedJob { Job = Shared(job), Run = { Journal.Peek(JournalOf(job)).Records[0], JournalSnapshot.Of(progress) } };
    }

    private void Take(JobEntry job)
    {
        var known = store.Find(job.Number);
        if (known is not null && known.SubmittedUnixMs != job.SubmittedUnixMs)
        {
            throw new InvalidDataException($"{known.Folder} differs from the cluster's job with this number. {Remedy}");
        }

        // A restart replays entries that were applied before. They must neither reopen a finished job nor end a resumed one.
        if (known is null || (!Shared(known).Equals(job) && StageOf(job).CompareTo(StageOf(known)) >= 0))
        {
            store.Take(job, file => staged.Find(LargeFile.Of(job.Number, file)));
        }
    }
}
