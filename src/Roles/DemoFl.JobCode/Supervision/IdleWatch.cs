namespace DemoFl.JobCode;

/// <summary>Ends a job's process once nothing has used it for a while, so that its allocation serves others. Thread-safe.</summary>
internal sealed class IdleWatch : IDisposable
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(7);

    private readonly Lock _gate = new();
    private readonly ITimer _timer;
    private readonly Func<bool> _release;
    private TimeSpan _patience;
    private int _users;

    /// <param name="patience">The time without a use.</param>
    /// <param name="release">Asks the process to end, and returns whether to double that time.</param>
    /// <param name="clock">Measures it.</param>
    public IdleWatch(TimeSpan patience, Func<bool> release, TimeProvider clock)
    {
        _patience = patience < Longest ? patience : Longest;
        _release = release;
        _timer = clock.CreateTimer(_ => Expire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The process is at work until the result is disposed of.</summary>
    public IDisposable Use()
    {
        using var scope = _gate.EnterScope();
        _users++;
        return new Usage(this);
    }

    public void Dispose() => _timer.Dispose();

    private void Leave()
    {
        using var scope = _gate.EnterScope();
        _users--;
        _timer.Change(_patience, Timeout.InfiniteTimeSpan);
    }

    private void Expire()
    {
        using var scope = _gate.EnterScope();
        if (_users == 0 && _release() && _patience < Longest)
        {
            _patience *= 2;
        }
    }

    private sealed class Usage(IdleWatch watch) : IDisposable
    {
        public void Dispose() => watch.Leave();
    }
}
