using DemoFl.Node.Standby;
using DemoFl.Rounds;

namespace DemoFl.JobCode;

/// <summary>Makes a job that has been admitted.</summary>
/// <param name="idle">Completes when the jobs of its kind that were closed before no longer write their files.</param>
internal delegate ISupervisedJob JobMaker(Task idle);

/// <summary>
/// The open jobs with code at one party, of training and of site functions alike. A job keeps its process while others have their turns.
/// It loses that process when its approval is revoked, when it ends, when another announcement takes its run or number, when too many
/// jobs of its kind are open, and when the node stops. Thread-safe.
/// </summary>
/// <param name="clock">Paces the watch for revoked approvals.</param>
internal sealed class CodeSupervisor(TimeProvider clock) : IAsyncDisposable
{
    /// <summary>The open jobs of each kind. It bounds the processes, archives and tables that a server can make a party hold.</summary>
    public const int MaxOpen = 8;

    public static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();

    /// <summary>Least recently announced first.</summary>
    private readonly List<ISupervisedJob> _open = [];

    /// <summary>Each open job has its own watch, so that an approval that is slow to read delays no other job's halt.</summary>
    private readonly Dictionary<ISupervisedJob, ITimer> _watches = [];

    /// <summary>The disposals that may still be under way.</summary>
    private readonly List<Closing> _closing = [];

    private bool _isDisposed;

    public ISupervisedJob[] OpenJobs
    {
        get
        {
            using var scope = _gate.EnterScope();
            return [.. _open];
        }
    }

    /// <summary>The announced job, of which this call starts nothing; null if it has no code.</summary>
    /// <param name="offer">Any announcement. It replaces the others of its run or number, also if it has no code or is refused.</param>
    /// <param name="admit">Checks the announcement against the present policy. It returns null for a job without code.</param>
    /// <exception cref="Node.NodeRefusedException">The job is not admitted, or cannot be made.</exception>
    public ISupervisedJob? Open(JobOffer offer, Func<JobMaker?> admit)
    {
        using var scope = _gate.EnterScope();
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var known = _open.Find(job => IsSameJob(job.Offer, offer));
        CloseAll(job => job != known && Replaces(offer, job.Offer));

        JobMaker? make = null;
        try
        {
            make = admit();
        }
        finally
        {
            CloseAll(job => job == known && make is null);
        }

        if (make is null)
        {
            return null;
        }

        if (known is not null)
        {
            _open.Remove(known);
            _open.Add(known);
            return known;
        }

        MakeRoomFor(offer);
        var opened = make(ClosedAlikeAsync(offer));
        _open.Add(opened);
        _watches[opened] = clock.CreateTimer(_ => HaltIfRevoked(opened), null, WatchInterval, WatchInterval);
        return opened;
    }

    /// <summary>Closes the jobs that have ended, given by run id and job number.</summary>
    public void Close(Func<string, uint, bool> hasEnded)
    {
        using var scope = _gate.EnterScope();
        CloseAll(job => hasEnded($"{job.Offer.Run}", job.Offer.Brief.Number));
    }

    /// <summary>Ends all processes. The jobs' files stay, because they may continue after a restart.</summary>
    public ValueTask DisposeAsync()
    {
        using var scope = _gate.EnterScope();
        _isDisposed = true;
        CloseAll(_ => true);
        return new ValueTask(Task.WhenAll(_closing.Select(closing => closing.Done)));
    }

    private static bool Replaces(JobOffer later, JobOffer earlier) =>
        later.Run == earlier.Run || later.Brief.Number == earlier.Brief.Number;

    /// <summary>Whether two announcements give the same code the same input, so that one process can serve both.</summary>
    private static bool IsSameJob(JobOffer one, JobOffer other)
    {
        bool isSameRun = one.Run == other.Run && one.Brief.Number == other.Brief.Number;
        bool isSameCode = IsSameKind(one, other) && one.Terms.CodeSha256 == other.Terms.CodeSha256;
        bool isSameData = one.Dataset == other.Dataset && one.Terms.Plan == other.Terms.Plan;
        bool isSameStart = one.Terms.StartSha256 == other.Terms.StartSha256 && one.Terms.Runtime == other.Terms.Runtime;
        bool hasSameWorkspace = one.Project == other.Project && (one.Terms.Noise is null) == (other.Terms.Noise is null);
        return isSameRun && isSameCode && isSameData && isSameStart && hasSameWorkspace;
    }

    private static bool IsSameKind(JobOffer one, JobOffer other) => one.Declaration.CallsFunctions() == other.Declaration.CallsFunctions();

    /// <summary>A job without a process is closed first, since it loses no work.</summary>
    private void MakeRoomFor(JobOffer offer)
    {
        var alike = _open.FindAll(job => IsSameKind(job.Offer, offer));
        if (alike.Count >= MaxOpen)
        {
            var evicted = alike.Find(job => !job.IsRunning) ?? alike[0];
            CloseAll(job => job == evicted);
        }
    }

    private void CloseAll(Predicate<ISupervisedJob> isToClose)
    {
        _closing.RemoveAll(closing => closing.Done.IsCompleted);
        foreach (var job in _open.FindAll(isToClose))
        {
            _open.Remove(job);
            _watches.Remove(job, out var watch);
            var done = Task.WhenAll(job.DisposeAsync().AsTask(), watch!.DisposeAsync().AsTask());
            _closing.Add(new Closing(job.Offer, done));
        }
    }

    /// <summary>Waits for the closing jobs of the same kind, since only those share files. Their failures are not the new job's.</summary>
    private async Task ClosedAlikeAsync(JobOffer offer)
    {
        var alike = _closing.Where(closing => IsSameKind(closing.Offer, offer));
        await Task.WhenAll(alike.Select(closing => closing.Done)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Reads the approvals outside the lock, so that a slow disk holds up no announcement.</summary>
    private static void HaltIfRevoked(ISupervisedJob job)
    {
        if (job.IsRunning && !job.Permit.Holds())
        {
            job.Halt();
        }
    }

    private sealed record Closing(JobOffer Offer, Task Done);
}
