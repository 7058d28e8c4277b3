using System.Diagnostics;
using DemoFl.Measurements.Figures.RoundTime;
using DemoFl.Protocol;
using DemoFl.Wire.Tracing;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public sealed class PhaseClockTests : IDisposable
{
    private const string Party = "north";

    private readonly ActivitySource _source = new("DemoFl.PhaseClockTests");
    private readonly PhaseClock _clock = new();
    private readonly RunId _run = new(1);

    public void Dispose()
    {
        _clock.Dispose();
        _source.Dispose();
    }

    /// <summary>The wall clock is set, or a thread is suspended between its readings of the two clocks.</summary>
    [Theory]
    [InlineData("fetch", 1)]
    [InlineData("train", 1)]
    [InlineData("train", -1)]
    [InlineData("send", -1)]
    public void Phases_StepWithAShiftedWallClock_AreNotNegative(string shiftedStep, int hours)
    {
        foreach (var round in new Round[] { new(1), new(2) })
        {
            ReportRound(round, step => TimeSpan.FromHours(step == shiftedStep ? hours : 0));
        }

        Assert.All(Assert.Single(_clock.Phases()), seconds => Assert.InRange(seconds, 0, Timeouts.Hang.TotalSeconds));
    }

    private void ReportRound(Round round, Func<string, TimeSpan> shiftOf)
    {
        var trace = new RoundTrace(_run, round);
        var node = ActivitySpanId.CreateRandom();
        var whole = new Stretch(TimeProvider.System);
        foreach (string step in new[] { "fetch", "train", "send" })
        {
            var time = new Stretch(TimeProvider.System);
            if (step == "train")
            {
                _clock.Begin(Party, new RoundSpec(_run, round, default, default, default!, default!, [], 0, default, default));
            }

            trace.Add(_source, new RoundSpan(step, time.Began + shiftOf(step), time.Elapsed) { Parent = node });
        }

        KeyValuePair<string, object?>[] tags = [new("demofl.node.name", Party)];
        trace.Add(_source, new RoundSpan("node", whole.Began, whole.Elapsed) { Id = node, Tags = tags });
    }
}
