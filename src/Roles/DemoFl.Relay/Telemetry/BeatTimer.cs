using System.Diagnostics.Metrics;

namespace DemoFl.Relay.Telemetry;

/// <summary>Measures how long a leader takes to answer each beat on its call, also where the next was sent meanwhile. Thread-safe.</summary>
internal sealed class BeatTimer(Histogram<double> times, TimeProvider clock)
{
    /// <summary>Beats that may be out: a leader is lost after 100 at most. What is older counts as never answered.</summary>
    public const int MaxOut = 128;

    private readonly Lock _gate = new();
    private readonly Queue<(ulong Number, long At)> _out = new();

    public void Sent(ulong number)
    {
        lock (_gate)
        {
            _out.Enqueue((number, clock.GetTimestamp()));
            if (_out.Count > MaxOut)
            {
                _out.Dequeue();
            }
        }
    }

    /// <summary>An answer says nothing of the beats before it, which may have been dropped.</summary>
    public void Answered(ulong number)
    {
        lock (_gate)
        {
            while (_out.TryPeek(out var beat) && beat.Number <= number)
            {
                _out.Dequeue();
                if (beat.Number == number)
                {
                    times.Record(clock.GetElapsedTime(beat.At).TotalSeconds);
                }
            }
        }
    }
}
