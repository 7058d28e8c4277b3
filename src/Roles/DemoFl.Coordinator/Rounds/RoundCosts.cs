using System.Diagnostics;
using DemoFl.Relay;

namespace DemoFl.Coordinator.Rounds;

/// <summary>Charges a calibration, and rounds that overflowed, to the round that they led up to.</summary>
internal sealed class RoundCosts(TrafficMeter traffic)
{
    private TrafficCount _atOpening;
    private TimeSpan _calibration;
    private long _opened;
    private int _repeats;
    private bool _continues;

    /// <summary>The traffic, time of calibration and number of repeats of the round that has just been committed.</summary>
    public (TrafficCount Traffic, TimeSpan Calibration, int Repeats) Reading => (traffic.Reading - _atOpening, _calibration, _repeats);

    /// <summary>The time since the round, or the first that led up to it, has opened; zero for a resumed closing.</summary>
    public TimeSpan Elapsed => _opened == 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(_opened);

    public void On(CoordinatorEvent happened)
    {
        switch (happened)
        {
            case CoordinatorEvent.RoundStarted when _continues:
                _continues = false;
                break;
            case CoordinatorEvent.RoundStarted:
                _atOpening = traffic.Reading;
                _opened = Stopwatch.GetTimestamp();
                _calibration = default;
                _repeats = 0;
                break;
            case CoordinatorEvent.Calibrated calibrated:
                _calibration = calibrated.Took;
                _continues = true;
                break;
            case CoordinatorEvent.Aborted { IsOverflow: true }:
                _repeats++;
                _continues = true;
                break;
        }
    }
}
