using System.Globalization;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Reports;
using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Relay.Pages;

/// <summary>The console's job list: all unfinished jobs and the latest finished ones. Thread-safe.</summary>
internal sealed class JobsView
{
    /// <summary>Maximum number of finished jobs shown.</summary>
    public const int MaxOver = 100;

    private const int MaxStalled = 10;

    private readonly Lock _gate = new();
    private readonly JobStore _store;
    private readonly Func<uint, (int Committed, int Wanted)?> _rounds;
    private readonly Func<uint, ProgressCount?>? _progress;
    private readonly ChangeCount _changes = new();
    private readonly Ledger<uint, JobRow> _rows;

    /// <param name="store">The job store.</param>
    /// <param name="rounds">Returns the progress of a running job by its number.</param>
    /// <param name="progress">Returns the same in the task's own unit.</param>
    public JobsView(JobStore store, Func<uint, (int Committed, int Wanted)?> rounds, Func<uint, ProgressCount?>? progress = null)
    {
        _store = store;
        _rounds = rounds;
        _progress = progress;
        _rows = new Ledger<uint, JobRow>(_changes);
    }

    public JobStore Store => _store;

    /// <summary>Knows the defaults of job keys, and reads a model's trees.</summary>
    public IJobDesk? Desk { get; init; }

    /// <summary>The jobs in a user's list.</summary>
    public IReadOnlyList<JobEntry> ListedFor(Caller? caller) => Latest(_store.Shown.Where(job => JobAccess.MaySee(caller, job)));

    /// <summary>The jobs that a user may not see.</summary>
    public IReadOnlyList<JobEntry> HiddenFrom(Caller? caller) => [.. _store.All.Where(job => !JobAccess.IsReader(caller, job))];

    /// <summary>The oldest stalled jobs, each as a line with its reason.</summary>
    public IEnumerable<string> Stalled(Caller? caller) =>
        ListedFor(caller).Where(JobStore.IsStalled).Take(MaxStalled).Select(job => $"job {job.Number}: {job.Waiting}");

    /// <summary>The oldest jobs that wait only for other jobs, each as a line with its reason.</summary>
    public IEnumerable<string> Queued(Caller? caller, DateTimeOffset now)
    {
        var queued = ListedFor(caller).Where(job => job.State == JobState.Waiting && !JobStore.IsStalled(job));
        var placed = queued.Take(MaxStalled).Select(job => _store.WithPlaceInQueue(job, now));
        return placed.Where(job => job.Waiting.Length > 0).Select(job => $"job {job.Number}: {job.Waiting}");
    }

    /// <summary>Sequence number of the latest change to any job.</summary>
    public long LastChange => Since(long.MaxValue).Last;

    /// <summary>A user's rows that changed after a sequence number (0 for all), and the latest sequence number.</summary>
    public (IReadOnlyList<JobRow> Rows, long Last) Since(long change, Caller? caller = null)
    {
        lock (_gate)
        {
            // One team's jobs must not push another's out of the list.
            JobEntry[] jobs = [.. _store.Shown.GroupBy(job => string.Join(',', JobAccess.ReadersOf(job))).SelectMany(Latest)];
            foreach (uint gone in _rows.Rows.Select(r => r.Number).Except(jobs.Select(j => j.Number)).ToArray())
            {
                _rows.Remove(gone);
            }

            foreach (var job in jobs)
            {
                _rows.Put(job.Number, RowOf(job));
            }

            var shown = ListedFor(caller).Select(job => job.Number).ToHashSet();
            var changed = _rows.Since(change).Where(row => shown.Contains(row.Number));
            return ([.. changed.OrderBy(row => row.Number)], _changes.Last);
        }
    }

    public JobRow RowOf(JobEntry job)
    {
        var (committed, wanted) = RoundsOf(job);
        string? model = job.Settings.GetValueOrDefault(JobKeyNames.Model);
        string state = WordOf(job.State);
        long? ended = job.EndedUnixMs == 0 ? null : job.EndedUnixMs;
        string? reason = job.Reason.Length == 0 ? null : job.Reason;
        return new JobRow(job.Number, job.Name, model, state, committed, wanted, job.SubmittedUnixMs, ended, reason)
        {
            Task = job.Settings.GetValueOrDefault(JobKeyNames.Task),
            Query = !job.HasModel,
            Progress = StatusFigures.FromWire(job.State == JobState.Running ? _progress?.Invoke(job.Number) : job.Progress),
        };
    }

    private static JobEntry[] Latest(IEnumerable<JobEntry> jobs)
    {
        var byEnd = jobs.ToLookup(JobStore.IsOver);
        return [.. byEnd[true].TakeLast(MaxOver), .. byEnd[false]];
    }

    private (int? Committed, int? Wanted) RoundsOf(JobEntry job)
    {
        if (job.State == JobState.Running && _rounds(job.Number) is var (committed, wanted))
        {
            return (committed, wanted);
        }

        if (job.RoundsWanted > 0)
        {
            return ((int)job.RoundsCommitted, (int)job.RoundsWanted);
        }

        return (job.State == JobState.Waiting ? 0 : null, Wanted(job));
    }

    private static int? Wanted(JobEntry job) =>
        int.TryParse(job.Settings.GetValueOrDefault(JobKeyNames.Rounds), NumberStyles.None, CultureInfo.InvariantCulture, out int wanted)
            ? wanted
            : null;

    private static string WordOf(JobState state) =>
        state switch
        {
            JobState.Running => "runs",
            JobState.Succeeded => "done",
            JobState.Failed => "failed",
            JobState.Stopped => "stopped",
            _ => "waits",
        };
}
