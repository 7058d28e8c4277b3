namespace DemoFl.Wire.Tracing;

/// <summary>A stretch of time that began when this was made: its beginning by the calendar, its length by a clock that is never put back.</summary>
internal readonly struct Stretch(TimeProvider clock)
{
    private readonly long _began = clock.GetTimestamp();

    /// <summary>When it began.</summary>
    public DateTimeOffset Began { get; } = clock.GetUtcNow();

    /// <summary>How long it has lasted.</summary>
    public TimeSpan Elapsed => clock.GetElapsedTime(_began);
}
