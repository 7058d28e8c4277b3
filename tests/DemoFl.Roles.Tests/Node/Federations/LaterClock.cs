namespace DemoFl.Node.Tests.Federations;

/// <summary>The system clock plus an adjustable offset.</summary>
internal sealed class LaterClock : TimeProvider
{
    private long _skipped;

    public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);

    public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));
}
