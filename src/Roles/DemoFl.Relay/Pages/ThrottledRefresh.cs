namespace DemoFl.Relay.Pages;

/// <summary>Refreshes at most once per <see cref="Lasts"/> for all viewers, because a refresh blocks what it reads. Thread-safe.</summary>
internal sealed class ThrottledRefresh(Action look, TimeProvider clock)
{
    /// <summary>Shorter than a page's frame interval, so that every frame has fresh data.</summary>
    public static readonly TimeSpan Lasts = TimeSpan.FromMilliseconds(100);

    private long _looked = clock.GetTimestamp() - (long)(Lasts.TotalSeconds * clock.TimestampFrequency);

    /// <summary>Refreshes unless the last refresh is recent.</summary>
    public void Glance()
    {
        long last = Interlocked.Read(ref _looked);
        if (clock.GetElapsedTime(last) >= Lasts && Interlocked.CompareExchange(ref _looked, clock.GetTimestamp(), last) == last)
        {
            look();
        }
    }

    /// <summary>Refreshes unconditionally.</summary>
    public void Now()
    {
        Interlocked.Exchange(ref _looked, clock.GetTimestamp());
        look();
    }
}
