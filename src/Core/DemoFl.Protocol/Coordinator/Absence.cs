namespace DemoFl.Protocol;

/// <summary>Times the absence of parties that the next round requires, and selects the fallback on timeout.</summary>
internal sealed class Absence
{
    private TimeSpan? _since;
    private Abandonment? _then;

    /// <summary>When the run continues or ends without them.</summary>
    public TimeSpan? Deadline => _since + _then?.Patience;

    /// <summary>Updates the timer from the current attendance.</summary>
    /// <param name="isAnybodyMissing">Whether a required party is absent.</param>
    /// <param name="then">The timeout and fallback; null to wait indefinitely.</param>
    /// <param name="now">The time.</param>
    /// <returns>The fallback step once the timeout has expired; otherwise null.</returns>
    public NextStep? Watch(bool isAnybodyMissing, Abandonment? then, TimeSpan now)
    {
        _since = isAnybodyMissing ? _since ?? now : null;
        _then = then;
        return Deadline <= now ? then!.Then : null;
    }
}

/// <summary>The timeout and fallback for missing required parties.</summary>
/// <param name="Patience">How long a required party may be absent.</param>
/// <param name="Then">The run's end, or another question. A question is also used after too many aborted rounds with these parties.</param>
internal sealed record Abandonment(TimeSpan Patience, NextStep Then);
