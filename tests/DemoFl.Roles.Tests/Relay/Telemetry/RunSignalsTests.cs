using System.Diagnostics.Metrics;
using DemoFl.Relay.Telemetry;

namespace DemoFl.Relay.Tests.Telemetry;

public sealed class RunSignalsTests : IRunObserver
{
    /// <summary>The alert DemoflRoundsFail counts the outcome "aborted".</summary>
    [Theory]
    [InlineData(false, "aborted")]
    [InlineData(true, "unanswered")]
    public void On_AbortedRound_CountsAsAbortedUnlessItEndsACall(bool endsCall, string expected)
    {
        using var meter = new RelayMeter(new Meter(nameof(RunSignalsTests)));
        var signals = new RunSignals(default, meter, TimeProvider.System, this);
        List<object?> outcomes = [];
        using var listener = new MeterListener();
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => outcomes.Add(tags[0].Value));
        listener.EnableMeasurementEvents(meter.Rounds);

        signals.On(new CoordinatorEvent.RoundTakenUp(new Round(1), 1));
        signals.On(new CoordinatorEvent.Aborted(new Round(1), "a reason") { EndsCall = endsCall });

        Assert.Equal(expected, Assert.Single(outcomes));
    }

    void IRunObserver.On(CoordinatorEvent happened) { }

    void IRunObserver.On(RoundReport report) { }
}
