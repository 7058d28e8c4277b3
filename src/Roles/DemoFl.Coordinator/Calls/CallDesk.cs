using DemoFl.Wire;

namespace DemoFl.Coordinator.Calls;

/// <summary>
/// The meeting place of a driven job's drivers and its run. It holds at most one pending call, outlasts the job's turns, and is not stored:
/// after a restart, the driver sends its call again. Thread-safe.
/// </summary>
internal sealed class CallDesk(TimeProvider clock)
{
    private readonly Lock _gate = new();
    private readonly ChangeSignal _change = new();

    /// <summary>The drivers that have made a new call, of which only <see cref="_driver"/> may make another.</summary>
    private readonly HashSet<Guid> _drivers = [];
    private Guid _driver;

    /// <summary>Makes the run look at this desk; null between two turns.</summary>
    private Action? _wake;
    private TimeSpan _idleDeadline;
    private long _lastActivity = clock.GetTimestamp();
    private bool _hasHadItsSites;

    /// <summary>Whether a run has told this desk its <see cref="Last"/> call.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The newest answered call; null if there is none.</summary>
    public StoredCall? Last { get; private set; }

    public PendingCall? Pending { get; private set; }

    /// <summary>Whether a driver has asked for the job's end.</summary>
    public bool IsClosing { get; private set; }

    /// <summary>Completes when the desk opens.</summary>
    public Task Change => _change.Next;

    /// <summary>
    /// The time since the last call; null while the job has work. That includes a new job's wait for its sites, whose owners see its
    /// request only during a turn.
    /// </summary>
    public TimeSpan? IdleTime
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _hasHadItsSites && Pending is null && !IsClosing ? clock.GetElapsedTime(_lastActivity) : null;
        }
    }

    /// <summary>Whether the job has no use for a turn. One whose idle-deadline has passed needs a turn to end.</summary>
    public bool IsIdle => IdleTime < _idleDeadline;

    /// <summary>Makes this the job's driver. Returns false if another has displaced it.</summary>
    /// <param name="driver">Its random id.</param>
    /// <param name="displacesAnother">Whether the job had another driver until now.</param>
    public bool TryClaim(Guid driver, out bool displacesAnother)
    {
        using var scope = _gate.EnterScope();
        displacesAnother = false;
        if (_drivers.Add(driver))
        {
            displacesAnother = _drivers.Count > 1;
            _driver = driver;
        }

        return _driver == driver;
    }

    /// <summary>Takes a call, unless another is pending or the history no longer ends with <paramref name="last"/>.</summary>
    public bool TrySubmit(PendingCall call, StoredCall? last)
    {
        using var scope = _gate.EnterScope();
        if (Pending is not null || Last != last)
        {
            return false;
        }

        Pending = call;
        _wake?.Invoke();
        return true;
    }

    /// <summary>Asks for a call's end. One whose total is already being stored is still answered.</summary>
    public void Cancel(PendingCall call)
    {
        using var scope = _gate.EnterScope();
        call.IsCancelled = true;
        if (!call.IsPosed)
        {
            Complete(call, new CallOutcome.Cancelled());
        }

        _wake?.Invoke();
    }

    public void Close()
    {
        using var scope = _gate.EnterScope();
        IsClosing = true;
        if (Pending is { } call)
        {
            Cancel(call);
        }

        _wake?.Invoke();
    }

    /// <summary>Begins a turn, with the last call that the journal has.</summary>
    public void BeginTurn(StoredCall? last, TimeSpan idleDeadline, Action wake)
    {
        using var scope = _gate.EnterScope();
        _wake = wake;
        _idleDeadline = idleDeadline;
        _hasHadItsSites |= last is not null;
        if (last?.Link != Last?.Link)
        {
            // Either this is the first turn, or the last one failed while it committed.
            Committed(last);
        }

        IsOpen = true;
        _change.Raise();
    }

    /// <summary>Ends a turn. A call that it has not answered waits for the next.</summary>
    public void EndTurn(Action wake)
    {
        using var scope = _gate.EnterScope();
        if (_wake != wake)
        {
            return;
        }

        _wake = null;
        if (Pending is { } call)
        {
            call.IsPosed = false;
            call.Computing = [];
            if (call.IsCancelled)
            {
                Complete(call, new CallOutcome.Cancelled());
            }
        }
    }

    /// <summary>Notes that the sites have joined, so that a job without a call is idle from now on.</summary>
    public void HasItsSites()
    {
        using var scope = _gate.EnterScope();
        if (!_hasHadItsSites)
        {
            _hasHadItsSites = true;
            _lastActivity = clock.GetTimestamp();
        }
    }

    /// <summary>Gives the pending call to the run; null if there is none.</summary>
    public PendingCall? Pose()
    {
        using var scope = _gate.EnterScope();
        Pending?.IsPosed = true;
        return Pending;
    }

    /// <summary>Takes the job's new last call, which is durable.</summary>
    public void Committed(StoredCall? last)
    {
        using var scope = _gate.EnterScope();
        Last = last;
        if (Pending is { } call && call.Call.Hash == last?.Record.Call)
        {
            last.Earlier = call.Previous;
            Complete(call, new CallOutcome.Answered(last));
        }
    }

    /// <summary>Ends a call, unless it has ended already.</summary>
    public void Complete(PendingCall call, CallOutcome outcome)
    {
        using var scope = _gate.EnterScope();
        if (Pending == call)
        {
            Pending = null;
            _lastActivity = clock.GetTimestamp();
            call.Complete(outcome);
        }
    }
}
