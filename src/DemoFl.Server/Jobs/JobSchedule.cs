using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Decides which job runs. Jobs go in order of submission, with two exceptions: a query runs between two rounds of other jobs, and a job
/// that lacks parties is set aside and retried. With a time slice, they take turns in <see cref="TurnOrder"/> instead of running in order.
/// Does no I/O, and a new coordinator starts it afresh. Not thread-safe.
/// </summary>
internal sealed class JobSchedule(TimeProvider clock, TimeSpan? slice = null)
{
    /// <summary>The wait for nodes that may still join. Those of earlier releases poll every 5 s at the slowest.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>Queries keep other jobs from their next round for at most this long, plus one query.</summary>
    public static readonly TimeSpan QueryBurst = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(30);
    private const int MaxDoublings = 4;

    /// <summary>Enough for each job that the nodes keep to have a turn.</summary>
    private const int ForecastTurns = 20;

    private readonly Dictionary<uint, Setback> _setbacks = [];
    private DateTimeOffset? _burstBegan;
    private TurnOrder _order = new();
    private JobEntry? _chosen;
    private DateTimeOffset _turnBegan;

    private DateTimeOffset Now => clock.GetUtcNow();

    private bool IsBurstOver => Now - _burstBegan >= QueryBurst;

    /// <summary>Picks the next of the unfinished jobs, which are oldest first.</summary>
    public JobEntry Choose(JobEntry[] jobs, SiteCensus sites)
    {
        foreach (uint finished in _setbacks.Keys.Where(n => !jobs.Any(j => j.Number == n)))
        {
            _setbacks.Remove(finished);
        }

        _order = _chosen is null ? TurnOrder.Recovered(jobs) : _order.After(_chosen, Now).Among(jobs);

        // A run that was interrupted goes first, since it may have a round to close.
        var ready = Arrange(Ready(jobs, sites));
        var next = Array.Find(jobs, j => j.State == JobState.Running) ?? ready.FirstOrDefault() ?? jobs[0];
        _burstBegan = ready.All(j => j.RunsBetweenRounds) ? null : _burstBegan ?? (next.RunsBetweenRounds ? Now : null);
        _chosen = next;
        _turnBegan = Now;
        return next;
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

        var ready = Ready(waiting, sites);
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

        // While there are too few nodes for any job, the oldest waits for them, so that it runs first.
        return Array.Find(Arrange(ready), j => j.RunsBetweenRounds || Fits(j, sites) || turn.Stalled >= Grace)
            ?? (Fits(running, sites) ? null : Array.Find(waiting, j => j.Number < running.Number));
    }

    /// <summary>Records that a job yields. A blocked one is retried with exponential backoff, or as soon as the sites change.</summary>
    public void Yield(JobEntry job, TurnState turn, SiteCensus sites)
    {
        NoteTraining(job, turn);
        int misses = _setbacks.Remove(job.Number, out var last) && !turn.HasAdvanced ? last.Misses : 0;
        if (turn.IsBlocked)
        {
            var retry = Now + (FirstRetry * (1 << Math.Min(misses, MaxDoublings)));
            _setbacks[job.Number] = new Setback(misses + 1, retry, sites.Version, turn.Deadline);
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

    private static bool Fits(JobEntry job, SiteCensus sites) => job.RoundsCommitted > 0 || job.Parties <= sites.Count;

    private void NoteTraining(JobEntry job, TurnState turn)
    {
        if (turn.HasAdvanced && !job.RunsBetweenRounds)
        {
            _order = _order.Training(job, turn.KeptJobs);
        }
    }

    private JobEntry[] Ready(JobEntry[] jobs, SiteCensus sites) =>
        Array.FindAll(jobs, job =>
            !_setbacks.TryGetValue(job.Number, out var last)
            || Now >= last.Deadline
            || (Fits(job, sites) && (Now >= last.Retry || sites.Version != last.Version))
        );

    private JobEntry[] Arrange(JobEntry[] ready)
    {
        var candidates = slice is null ? ready : _order.Arrange(ready);
        return [.. candidates.OrderBy(job => job.RunsBetweenRounds == IsBurstOver)];
    }

    private sealed record Setback(int Misses, DateTimeOffset Retry, long Version, DateTimeOffset? Deadline);
}

/// <summary>The running job, as the schedule sees it.</summary>
/// <param name="HasAdvanced">Whether a round has opened in this turn, or an operator has paused the job.</param>
/// <param name="Stalled">The time for which it has lacked parties.</param>
/// <param name="IsBlocked">Whether they are not expected soon.</param>
/// <param name="Deadline">The time at which it fails without them, or null.</param>
internal sealed record TurnState(bool HasAdvanced, TimeSpan Stalled, bool IsBlocked, DateTimeOffset? Deadline)
{
    /// <summary>Whether it backs off between aborts that count towards its limit. A suspension would reset that count.</summary>
    public bool CountsAborts { get; init; }

    /// <summary>Whether an operator has paused it.</summary>
    public bool IsPaused { get; init; }

    /// <inheritdoc cref="TurnNodes.KeptJobs"/>
    public uint KeptJobs { get; init; }
}

/// <summary>The nodes that the server knows to be online.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Version">Changes when a node comes online or withdraws a refusal.</param>
internal readonly record struct SiteCensus(int Count, long Version);
