using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Decides which job runs. Jobs go in order of submission, with two exceptions: a query runs between two rounds of other jobs, and a job
/// that lacks parties is set aside and retried. With a time slice, they take turns in <see cref="TurnOrder"/> instead of running in order.
/// A job that cannot run still gets a turn for each site that stays and has not seen it, so that the site's owner gets its request.
/// A driven job counts as a query while it has a call, and gives way to any other job while it has none.
/// Does no I/O, and a new coordinator starts it afresh. Not thread-safe.
/// </summary>
internal sealed class JobSchedule(TimeProvider clock, TimeSpan? slice = null)
{
    /// <summary>The wait for nodes that may still join.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>Queries keep other jobs from their next round for at most this long, plus one query.</summary>
    public static readonly TimeSpan QueryBurst = TimeSpan.FromMinutes(1);

    /// <summary>A driver's own computation between two calls may take this long before its job gives way.</summary>
    public static readonly TimeSpan IdleGrace = TimeSpan.FromSeconds(2);

    public static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(30);
    private const int MaxDoublings = 4;

    /// <summary>Enough for each job that the nodes keep to have a turn.</summary>
    private const int ForecastTurns = 20;

    /// <summary>The records by job number. Those of finished jobs go when the next turn is chosen.</summary>
    private readonly Dictionary<uint, QueuedJob> _jobs = [];

    /// <summary>The time since which queries have kept a ready job of another kind from running; otherwise null.</summary>
    private DateTimeOffset? _burstBegan;
    private TurnOrder _order = new();

    /// <summary>The job whose turn began last, at <see cref="_turnBegan"/>; null before the first turn.</summary>
    private JobEntry? _chosen;
    private DateTimeOffset _turnBegan;

    /// <summary>Whether a job is driven, and has no use for a turn.</summary>
    public Func<JobEntry, bool> IsIdle { get; init; } = _ => false;

    private DateTimeOffset Now => clock.GetUtcNow();

    private bool IsBurstOver => Now - _burstBegan >= QueryBurst;

    /// <summary>The record of an unfinished job, which is empty before its first turn.</summary>
    public QueuedJob RecordOf(JobEntry job)
    {
        if (!_jobs.TryGetValue(job.Number, out var record) || !record.IsOf(job))
        {
            record = new QueuedJob(job);
            _jobs[job.Number] = record;
        }

        return record;
    }

    /// <summary>Gives the next turn to one of the unfinished jobs, which are oldest first. No job runs without this choice.</summary>
    public JobEntry Choose(JobEntry[] jobs, SiteCensus sites)
    {
        foreach (uint finished in _jobs.Keys.Except(jobs.Select(job => job.Number)).ToArray())
        {
            _jobs.Remove(finished);
        }

        _order = _chosen is null ? TurnOrder.Recovered(jobs) : _order.After(_chosen, Now).Among(jobs);

        // A run that was interrupted goes first, since it may have a round to close. If all jobs are set aside, the oldest waits.
        var interrupted = Array.Find(jobs, job => job.State == JobState.Running);
        var ready = Arrange(Ready(jobs, sites));
        var next = interrupted ?? ready.FirstOrDefault() ?? Array.Find(jobs, job => !IsIdle(job)) ?? jobs[0];
        if (ready.All(job => job.RunsBetweenRounds))
        {
            _burstBegan = null;
        }
        else if (next.RunsBetweenRounds)
        {
            _burstBegan ??= Now;
        }

        _chosen = next;
        _turnBegan = Now;
        return next;
    }

    /// <summary>Decides whether the running job's turn ends, and how. Once it has ended, <see cref="Choose"/> begins the next.</summary>
    public TurnDecision Decide(JobEntry running, TurnState turn, JobEntry[] waiting, SiteCensus sites)
    {
        if (Now >= turn.Deadline)
        {
            return turn.Stalled >= turn.LastChance ? new TurnDecision.Fail() : new TurnDecision.LastChance();
        }

        if (turn.HasExpired)
        {
            return new TurnDecision.Expire();
        }

        if (Challenger(running, turn, waiting, sites) is not { } next)
        {
            return new TurnDecision.Continue();
        }

        bool expectsCommit = !turn.IsBlocked && !turn.IsPaused && !running.IsDriven;
        return slice is not null && expectsCommit ? new TurnDecision.YieldAtCommit(next) : new TurnDecision.Suspend(next);
    }

    /// <summary>The job that the running one should yield to, or null.</summary>
    public JobEntry? Challenger(JobEntry running, TurnState turn, JobEntry[] waiting, SiteCensus sites)
    {
        NoteTraining(running, turn);
        if (turn.CountsAborts)
        {
            return null;
        }

        if (!running.RunsBetweenRounds && (turn.HasAdvanced || turn.IsBlocked))
        {
            _burstBegan = null;
        }

        waiting = Array.FindAll(waiting, job => !IsIdle(job));
        var ready = Ready(waiting, sites);
        if (running.IsDriven && !turn.IsBlocked)
        {
            return ChallengerOfDriven(turn, waiting, ready);
        }

        if (!turn.IsBlocked)
        {
            if (running.RunsBetweenRounds || IsBurstOver)
            {
                return null;
            }

            var query = Array.Find(Arrange(ready), j => j.RunsBetweenRounds);
            bool isSliceOver = turn is { HasAdvanced: true, IsPaused: false, KeptJobs: > 0 } && Now - _turnBegan >= slice;
            if (query is not null || !isSliceOver)
            {
                return query;
            }

            return Array.Find(_order.After(running, Now).Arrange([.. ready, running]), j => j.Number != running.Number);
        }

        if (turn.IsBeingRead)
        {
            // The site files its request only when it looks at the job again, so only a job that can run takes over.
            waiting = Array.FindAll(waiting, job => Fits(job, sites));
            ready = Ready(waiting, sites);
        }

        var inOrder = Arrange(ready);
        bool isGraceOver = turn.Stalled >= Grace;
        if (Array.Find(inOrder, job => job.RunsBetweenRounds || Fits(job, sites) || isGraceOver) is { } next)
        {
            return next;
        }

        // While there are too few nodes for any job, the oldest waits for them, so that it runs first.
        return Fits(running, sites) ? null : Array.Find(waiting, job => job.Number < running.Number);
    }

    /// <summary>Records that a job yields. A blocked one is retried with exponential backoff, or as soon as the sites change.</summary>
    public void Yield(JobEntry job, TurnState turn, SiteCensus sites)
    {
        NoteTraining(job, turn);
        var record = RecordOf(job);
        int misses = turn.HasAdvanced ? 0 : record.Setback?.Misses ?? 0;
        record.Setback = null;
        record.Yielded = job.IsDriven || turn.IsBlocked ? Now : null;
        if (turn.IsBlocked)
        {
            var retry = Now + (FirstRetry * (1 << Math.Min(misses, MaxDoublings)));
            record.Setback = new Setback(misses + 1, retry, sites.Version, turn.Deadline);

            // A site that is busy, is paused or refuses may yet have a request for its owner.
            var unasked = turn.Wait?.Sites.Where(site => site.Cause != JobWait.Approval).Select(site => site.Site);
            record.ShownTo.UnionWith(sites.Staying.Except(unasked ?? []));
        }
    }

    /// <summary>The expected starts of the waiting training jobs, by number; null unless the running job is using a time slice.</summary>
    public Dictionary<uint, TurnStart>? Forecast(JobEntry running, TurnState turn, JobEntry[] waiting, SiteCensus sites)
    {
        if (slice is not { } length || running.RunsBetweenRounds || turn is not { HasAdvanced: true, IsPaused: false })
        {
            return null;
        }

        JobEntry[] jobs = [.. Ready(waiting, sites).Where(job => !job.RunsBetweenRounds), running];
        var starts = new Dictionary<uint, TurnStart>();
        var time = _turnBegan + length > Now ? _turnBegan + length : Now;
        var order = _order.After(running, time);
        for (int turns = 0; turns < ForecastTurns && order.Arrange(jobs) is [var next, ..]; turns++)
        {
            starts.TryAdd(next.Number, new TurnStart(time, Rounds: turns + 1));
            time += length;
            order = order.Training(next, turn.KeptJobs).After(next, time);
        }

        return starts;
    }

    /// <summary>Whether enough nodes are online for the job to begin. One that has begun, or may settle, can do with fewer.</summary>
    private static bool Fits(JobEntry job, SiteCensus sites) => job.RoundsCommitted > 0 || job.Parties <= sites.Count || MaySettle(job);

    private static bool MaySettle(JobEntry job) => job.Settings.GetValueOrDefault(Coordinator.JobKeyNames.SettleAfter, "none") != "none";

    /// <summary>A driver may call for hours, so its job yields between two calls once it has had a burst to itself.</summary>
    private JobEntry? ChallengerOfDriven(TurnState turn, JobEntry[] waiting, JobEntry[] ready)
    {
        if (turn.Idle >= IdleGrace)
        {
            return Arrange(ready).FirstOrDefault() ?? waiting.FirstOrDefault();
        }

        if (Array.Exists(ready, job => !job.RunsBetweenRounds))
        {
            _burstBegan ??= _turnBegan;
        }

        return turn.HasAdvanced && Now - _turnBegan >= QueryBurst ? Arrange(ready).FirstOrDefault() : null;
    }

    private void NoteTraining(JobEntry job, TurnState turn)
    {
        if (turn.HasAdvanced && !job.RunsBetweenRounds)
        {
            _order = _order.Training(job, turn.KeptJobs);
        }
    }

    private JobEntry[] Ready(JobEntry[] jobs, SiteCensus sites) => Array.FindAll(jobs, job => IsReady(job, sites));

    private bool IsReady(JobEntry job, SiteCensus sites)
    {
        if (IsIdle(job))
        {
            return false;
        }

        var record = RecordOf(job);
        if (record.Setback is not { } setback || Now >= setback.Deadline)
        {
            return true;
        }

        bool hasNews = sites.Version != setback.Version;
        if (Fits(job, sites))
        {
            return hasNews || Now >= setback.Retry;
        }

        return hasNews && sites.HasSettled && !record.ShownTo.IsSupersetOf(sites.Staying);
    }

    /// <summary>Puts the most deserving job first. Queries come before the others, and after them once their burst is over.</summary>
    private JobEntry[] Arrange(JobEntry[] ready)
    {
        var candidates = slice is null ? ready : _order.Arrange(ready);
        var queries = candidates.Where(job => job.RunsBetweenRounds).OrderBy(job => RecordOf(job).Yielded);
        var others = candidates.Where(job => !job.RunsBetweenRounds);
        return IsBurstOver ? [.. others, .. queries] : [.. queries, .. others];
    }
}
