using System.Diagnostics;

namespace DemoFl.Tests;

/// <summary>
/// Real time without the stalls of this process, for federations that need short heartbeats or deadlines. The clock advances only while
/// the thread pool runs its ticks, so a garbage collection, a full pool or a starved process does not count as a peer's silence. On an
/// idle machine it keeps the system's pace. The date is always the system's. Thread-safe.
/// </summary>
internal sealed class PatientClock : TimeProvider
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    /// <summary>The most that the clock advances between two ticks: 50 ms, as a difference of timestamps.</summary>
    private static readonly long LongestStep = Stopwatch.Frequency / 20;

    private readonly Lock _gate = new();
    private long _realAtTick;
    private long _ownAtTick;

    private PatientClock()
    {
        _realAtTick = Stopwatch.GetTimestamp();
        _ownAtTick = _realAtTick;
        _ = Task.Run(TickAsync);
    }

    public static PatientClock Shared { get; } = new();

    public override long GetTimestamp()
    {
        lock (_gate)
        {
            return OwnAt(Stopwatch.GetTimestamp());
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new PatientTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private long OwnAt(long real) => _ownAtTick + Math.Min(real - _realAtTick, LongestStep);

    private async Task TickAsync()
    {
        while (true)
        {
            await Task.Delay(Tick);
            lock (_gate)
            {
                long real = Stopwatch.GetTimestamp();
                _ownAtTick = OwnAt(real);
                _realAtTick = real;
            }
        }
    }

    /// <summary>A system timer that is set again for as long as the clock lags behind it.</summary>
    private sealed class PatientTimer : ITimer
    {
        private readonly Lock _gate = new();
        private readonly PatientClock _clock;
        private readonly TimerCallback _callback;
        private readonly ITimer _real;
        private long _setAt;
        private TimeSpan _dueTime = Timeout.InfiniteTimeSpan;
        private TimeSpan _period;
        private bool _isDisposed;

        public PatientTimer(PatientClock clock, TimerCallback callback, object? state)
        {
            _clock = clock;
            _callback = callback;
            _real = TimeProvider.System.CreateTimer(Fire, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                _setAt = _clock.GetTimestamp();
                _dueTime = dueTime;
                _period = period;
                return !_isDisposed && _real.Change(dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose()
        {
            lock (_gate)
            {
                _isDisposed = true;
            }

            _real.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            lock (_gate)
            {
                _isDisposed = true;
            }

            return _real.DisposeAsync();
        }

        private void Fire(object? state)
        {
            lock (_gate)
            {
                if (_isDisposed || _dueTime == Timeout.InfiniteTimeSpan)
                {
                    return;
                }

                var left = _dueTime - _clock.GetElapsedTime(_setAt);
                if (left > TimeSpan.Zero)
                {
                    // A system timer rounds down to milliseconds, and would spin on a shorter wait.
                    _real.Change(TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
                    return;
                }

                Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }

            _callback(state);
        }
    }
}
