namespace DemoFl.Simulation;

/// <summary>A host's monotonic clock: it never goes back, but it may jump forward, as after a machine was suspended, and run at a pace of its own.</summary>
internal sealed class HostClock(EventQueue events)
{
    private TimeSpan _since;
    private TimeSpan _then;
    private double _pace = 1;

    public TimeSpan Now => _then + ((events.Now - _since) * _pace);

    public void Jump(TimeSpan forward) => _then += forward;

    /// <summary>So much faster than time from now on.</summary>
    public void Run(double pace) => (_then, _since, _pace) = (Now, events.Now, pace);

    /// <summary>When this clock will show a moment, in the time of events.</summary>
    public TimeSpan Comes(TimeSpan moment) => _pace == 1 ? _since + moment - _then : _since + ((moment - _then) / _pace) + TimeSpan.FromTicks(1);
}

/// <summary>Wakes a host when its machine's deadline has come by the host's own clock.</summary>
internal sealed class Alarm(EventQueue events, HostClock clock, Action ring)
{
    private TimeSpan? _at;
    private long _setting;

    public void Set(TimeSpan? deadline)
    {
        if (deadline == _at)
        {
            return;
        }

        _at = deadline;
        long setting = ++_setting;
        if (deadline is { } moment)
        {
            events.At(clock.Comes(moment), () =>
            {
                if (setting == _setting)
                {
                    _at = null;
                    ring();
                }
            });
        }
    }

    /// <summary>The clock has jumped, or runs at another pace.</summary>
    public void SetAnew()
    {
        var at = _at;
        Set(null);
        Set(at);
    }
}
