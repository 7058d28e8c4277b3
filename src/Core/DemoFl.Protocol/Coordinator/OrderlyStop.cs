namespace DemoFl.Protocol;

/// <summary>
/// The operator's wish to stop the run: no other round opens, and the open one has some time left to finish. Where only the disk is at work any more, that is
/// waited for.
/// </summary>
internal sealed class OrderlyStop(RoundCourse round)
{
    private TimeSpan? _latest;

    /// <inheritdoc cref="CoordinatorInput.StopRequested.Reason"/>
    public string? Reason { get; set; }

    public bool IsAsked => _latest is not null;

    /// <summary>When the open round is given up.</summary>
    public TimeSpan? Deadline => round.DiskAtWork ? null : _latest;

    /// <summary>Asked more than once, the earliest end counts.</summary>
    public void Ask(TimeSpan patience, TimeSpan now) => _latest = _latest < now + patience ? _latest : now + patience;

    public bool IsDue(TimeSpan now) => Deadline is { } latest && (latest <= now || !round.IsOpen);
}
