namespace DemoFl.Relay.Jobs;

/// <summary>
/// Chooses the reasons for a wait that a driver hears during one request: the first at once, and a later one after it has lasted. After
/// each decision of its owner, a node has no reason for a moment while it looks at the job again, and then may wait as before.
/// </summary>
internal sealed class SettledProgress(TimeProvider clock)
{
    public static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(2);

    private string _told = "";
    private string _current = "";
    private long _currentSince;

    /// <summary>Takes the reason at this moment, which is empty if there is none, and returns whether to tell it.</summary>
    public bool IsNews(string reason)
    {
        if (reason != _current)
        {
            _current = reason;
            _currentSince = clock.GetTimestamp();
        }

        bool hasSettled = _told is "" || clock.GetElapsedTime(_currentSince) >= SettlingTime;
        if (reason is "" || reason == _told || !hasSettled)
        {
            return false;
        }

        _told = reason;
        return true;
    }
}
