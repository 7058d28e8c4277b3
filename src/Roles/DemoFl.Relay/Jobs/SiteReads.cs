namespace DemoFl.Relay.Jobs;

/// <summary>
/// Times the reads of datasets with which sites prepare for one job. A node does nothing else meanwhile, so a turn for another job would
/// only give it a second read to begin. Not thread-safe.
/// </summary>
internal sealed class SiteReads
{
    /// <summary>Longer reads no longer count, so that one which hangs does not hold up the queue at each of the job's turns.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>Null unless a read lasts, or has just ended.</summary>
    private DateTimeOffset? _began;
    private DateTimeOffset _lastSeen;

    /// <summary>Takes one look, and returns whether the reads still count. A site needs a moment after its read to join.</summary>
    /// <param name="isReading">Whether a site reads.</param>
    /// <param name="expectsSite">Whether one is about to join.</param>
    /// <param name="now">The time.</param>
    public bool See(bool isReading, bool expectsSite, DateTimeOffset now)
    {
        if (isReading)
        {
            _began ??= now;
            _lastSeen = now;
        }
        else if (!expectsSite || now - _lastSeen >= JobSchedule.Grace)
        {
            _began = null;
        }

        return now - _began < Patience;
    }
}
