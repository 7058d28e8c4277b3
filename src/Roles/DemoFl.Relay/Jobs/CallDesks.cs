using DemoFl.Coordinator.Calls;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The desks of the driven jobs that this server coordinates. A resumed job gets a new one. Thread-safe.</summary>
internal sealed class CallDesks
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(uint Number, long Resumed), CallDesk> _desks = [];

    public CallDesk Of(JobEntry job, TimeProvider clock)
    {
        using var scope = _gate.EnterScope();
        _desks.TryAdd(KeyOf(job), new CallDesk(clock));
        return _desks[KeyOf(job)];
    }

    public bool IsIdle(JobEntry job, TimeProvider clock) => job.IsDriven && Of(job, clock).IsIdle;

    /// <summary>Forgets the desks of all other jobs, with their pending calls.</summary>
    public void Retain(JobEntry[] unfinished)
    {
        using var scope = _gate.EnterScope();
        foreach (var key in _desks.Keys.Except(unfinished.Select(KeyOf)).ToArray())
        {
            _desks.Remove(key);
        }
    }

    private static (uint, long) KeyOf(JobEntry job) => (job.Number, job.ResumedUnixMs);
}
