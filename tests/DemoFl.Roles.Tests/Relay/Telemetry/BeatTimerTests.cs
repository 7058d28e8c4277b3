using System.Diagnostics.Metrics;
using DemoFl.Relay.Telemetry;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Telemetry;

public sealed class BeatTimerTests : IDisposable
{
    private readonly Meter _meter = new("beats");
    private readonly MeterListener _listener = new();
    private readonly List<double> _measured = [];
    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly BeatTimer _timer;

    public BeatTimerTests()
    {
        var times = _meter.CreateHistogram<double>("times");
        _listener.SetMeasurementEventCallback<double>((_, seconds, _, _) => _measured.Add(seconds));
        _listener.EnableMeasurementEvents(times);
        _timer = new BeatTimer(times, _clock);
    }

    /// <summary>Left out, the slowest answers would be missing from the slowest percent.</summary>
    [Fact]
    public void Answered_AfterTheNextBeatWasSent_IsMeasuredFromItsOwn()
    {
        Send(5);
        Send(9);
        _timer.Answered(5);
        _timer.Answered(9);

        Assert.Equal([2, 1], _measured);
    }

    [Fact]
    public void Answered_BeatsBeforeItHadNoAnswer_MeasuresItAlone()
    {
        Send(5);
        Send(9);
        _timer.Answered(9);
        _timer.Answered(5);

        Assert.Equal([1], _measured);
    }

    [Fact]
    public void Answered_LongAfterItsBeat_IsNotMeasured()
    {
        for (ulong number = 0; number <= BeatTimer.MaxOut; number++)
        {
            Send(number);
        }

        _timer.Answered(0);
        _timer.Answered(1);

        Assert.Equal([BeatTimer.MaxOut], _measured);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _meter.Dispose();
    }

    private void Send(ulong number)
    {
        _timer.Sent(number);
        _clock.Advance(TimeSpan.FromSeconds(1));
    }
}
