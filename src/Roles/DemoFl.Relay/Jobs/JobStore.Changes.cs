using System.Threading.Channels;
using DemoFl.Coordinator.Storage;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

// The state transitions. They are serialised, so that each sees the previous one's result.
internal sealed partial class JobStore
{
    /// <summary>An async mutex which, unlike a semaphore, needs no disposal.</summary>
    private readonly Channel<bool> _turn = Channel.CreateBounded<bool>(1);

    private (uint Number, CancellationTokenSource Stop)? _running;

    /// <summary>Appends a job to the queue, or returns the job that the same request has added before.</summary>
    /// <param name="job">The job, without number and state.</param>
    /// <param name="source">The folder that has its inputs.</param>
    /// <param name="now">The time of submission.</param>
    public Task<JobEntry> AddAsync(JobEntry job, string? source, DateTimeOffset now) =>
        InTurnAsync(async () =>
        {
            bool IsSameRequest(JobEntry known) => known.Request == job.Request && known.Author == job.Author;
            if (job.Request.Length > 0 && Array.Find(All, IsSameRequest) is { } added)
            {
                return added;
            }

            var queued = new JobEntry(job)
            {
                Number = LastNumber + 1,
                State = JobState.Waiting,
                SubmittedUnixMs = now.ToUnixTimeMilliseconds(),
            };
            return await KeepAsync(queued, source);
        });

    /// <summary>Waits for the next job and marks it as running.</summary>
    /// <param name="stop">Cancels the wait. Until <see cref="LeaveAsync"/>, it is also cancelled when an operator stops the job.</param>
    /// <param name="choose">Picks one of the unfinished jobs; by default the oldest.</param>
    public async Task<JobEntry> NextAsync(CancellationTokenSource stop, Func<JobEntry[], JobEntry>? choose = null)
    {
        while (true)
        {
            stop.Token.ThrowIfCancellationRequested();
            var change = Change;
            if (await InTurnAsync(BeginAsync) is { } begun)
            {
                return begun;
            }

            await change.WaitAsync(stop.Token);
        }

        async Task<JobEntry?> BeginAsync()
        {
            if (Array.FindAll(All, j => !IsOver(j)) is not [var oldest, ..] unfinished)
            {
                return null;
            }

            var next = await KeepAsync(new JobEntry(choose?.Invoke(unfinished) ?? oldest) { State = JobState.Running });
            _running = (next.Number, stop);
            return next;
        }
    }

    /// <summary>Records the end of the running job's turn: it is finished, or queued again.</summary>
    public Task LeaveAsync(
        uint number,
        JobState state,
        JobOutcome outcome,
        DateTimeOffset now,
        Func<JobEntry, JobEntry>? conclude = null
    ) => ChangeAsync(number, job =>
        {
            _running = null;
            if (IsOver(job))
            {
                // An operator stopped the job after an attempt that failed on a full disk.
                return null;
            }

            var left = Ended(job, state, outcome.Reason, now);
            if (outcome.Rounds is (var committed, > 0 and var wanted))
            {
                left.RoundsCommitted = (uint)committed;
                left.RoundsWanted = (uint)wanted;
                left.Progress = outcome.Progress;
            }

            return conclude?.Invoke(left) ?? left;
        });

    /// <summary>Lets go of the running job without a record, for the next coordinator to resume it.</summary>
    public Task ReleaseAsync() => InTurnAsync(() => Task.FromResult(_running = null));

    /// <summary>Cancels a queued job or gracefully stops a running one. A finished job is unchanged.</summary>
    /// <param name="number">The job.</param>
    /// <param name="now">The time.</param>
    /// <param name="conclude">Adds the results to a job that is cancelled.</param>
    public Task<JobEntry?> StopAsync(uint number, DateTimeOffset now, Func<JobEntry, JobEntry>? conclude = null) =>
        ChangeAsync(number, job =>
        {
            if (_running is { } running && running.Number == number)
            {
                running.Stop.Cancel();
                return null;
            }

            var stopped = Ended(job, JobState.Stopped, job.StartedUnixMs == 0 ? "taken off the list" : "stopped on request", now);
            return IsOver(job) ? null : conclude?.Invoke(stopped) ?? stopped;
        });

    /// <summary>Queues a failed or stopped job again, to continue its run; null if there is no such job.</summary>
    /// <exception cref="JobRefusedException">The job is in another state, or its run is lost.</exception>
    public Task<JobEntry?> ResumeAsync(uint number, DateTimeOffset now) => ChangeAsync(number, job =>
        {
            if (job.State is not (JobState.Failed or JobState.Stopped))
            {
                string state = job.State.ToString().ToLowerInvariant();
                throw new JobRefusedException($"Only a failed or stopped job can be resumed, and the state of job {number} is {state}.");
            }

            // Resuming withdraws the results, which may hold the only intact copy of the model.
            if (DamagedSourceOf(job) is { } damaged)
            {
                throw new JobRefusedException(
                    $"Job {number} cannot be resumed, because {damaged} is missing or damaged. Restore it from a backup."
                );
            }

            // A new run would lose the committed rounds, and spend a privacy budget again.
            bool hasBegun = job.StartedUnixMs > 0 || job.RoundsWanted > 0;
            bool hasRun = Cluster?.HasRun(number) ?? JobFolder.ProgressIn(FolderOf(number))?.CommittedRounds >= job.RoundsCommitted;
            if ((hasBegun && !hasRun) || (JobFolder.DiscardsSums(job) && job.RoundsCommitted > 0))
            {
                throw new JobRefusedException($"The server has no run of job {number} to resume. Use `demofl job retry {number}`.");
            }

            var resumed = new JobEntry(job)
            {
                State = JobState.Waiting,
                Reason = "",
                EndedUnixMs = 0,
                ResumedUnixMs = Math.Max(now.ToUnixTimeMilliseconds(), job.ResumedUnixMs + 1),
            };
            resumed.Results.Clear();
            return resumed;
        });

    /// <summary>Deletes a job if it is finished, and returns whether it did.</summary>
    public Task<bool> DeleteAsync(uint number) =>
        InTurnAsync(async () =>
        {
            if ((Find(number) ?? FindDamaged(number)) is not { } job || !IsOver(job))
            {
                return false;
            }

            await (Cluster?.DeleteAsync(number) ?? Task.Run(() => Remove(number)));
            return true;
        });

    /// <summary>Changes a job and returns its state; null if there is no such job. A null change leaves the job as it is.</summary>
    public Task<JobEntry?> ChangeAsync(uint number, Func<JobEntry, JobEntry?> change) =>
        InTurnAsync(async () => Find(number) is { } job && change(job) is { } changed ? await KeepAsync(changed) : Find(number));

    /// <summary>The listed files from which a finished job would resume.</summary>
    public static IEnumerable<JobFileInfo> SourcesOf(JobEntry job) =>
        job.Results.Where(file => JobFolder.IsCheckpoint(file.Name)).Concat(job.Inputs);

    /// <summary>A missing or damaged file from which the job would resume, or null. A cluster replicates journals.</summary>
    private string? DamagedSourceOf(JobEntry job)
    {
        string folder = FolderOf(job.Number);
        bool hasOwnJournal = Cluster is null && File.Exists(Path.Combine(folder, RunFiles.Journal));
        if (hasOwnJournal && JobFolder.ProgressIn(folder) is null)
        {
            return RunFiles.Journal;
        }

        return SourcesOf(job).FirstOrDefault(file => !JobFolder.Holds(folder, file))?.Name;
    }

    private static JobEntry Ended(JobEntry job, JobState state, string reason, DateTimeOffset now) =>
        state == JobState.Waiting
            ? new JobEntry(job) { State = state, Waiting = reason }
            : new JobEntry(job)
            {
                State = state,
                Reason = reason,
                Waiting = "",
                EndedUnixMs = now.ToUnixTimeMilliseconds(),
            };

    private async Task<JobEntry> KeepAsync(JobEntry job, string? source = null)
    {
        string folder = source ?? FolderOf(job.Number);
        if (Cluster is null)
        {
            Take(job, file => Path.Combine(folder, file.Name));
        }
        else
        {
            await Cluster.CommitAsync(job, [.. Listed(job).Except(Listed(Find(job.Number)))], folder);
        }

        return Find(job.Number) ?? job;
    }

    private async Task<T> InTurnAsync<T>(Func<Task<T>> change)
    {
        await _turn.Writer.WriteAsync(true);
        try
        {
            return await change();
        }
        finally
        {
            _turn.Reader.TryRead(out _);
        }
    }
}
