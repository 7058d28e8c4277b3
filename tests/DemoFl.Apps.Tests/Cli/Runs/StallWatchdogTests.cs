using DemoFl.Cli.Tests.Errors;
using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Tests.Runs;

public sealed class StallWatchdogTests
{
    private readonly HandClock _clock = new();
    private readonly StallWatchdog _standstill;

    public StallWatchdogTests() => _standstill = new StallWatchdog(parties: 1000, _clock);

    [Fact]
    public void Look_NodesKeepArriving_FindsNothingHoweverLongItTakes()
    {
        for (int present = 1; present < 1000; present++)
        {
            _clock.Advance(StallWatchdog.Pace - TimeSpan.FromSeconds(1));
            Assert.Null(_standstill.Look());
            Arrive(present);
        }

        _standstill.On(new RunLine.ElectionStarted(1));
        _clock.Advance(_standstill.Patience);
        Assert.Null(_standstill.Look());
    }

    [Fact]
    public void Look_NodesLeaveAndComeBack_IsNoChange()
    {
        Arrive(612);
        for (int i = 0; i < 3; i++)
        {
            _clock.Advance(TimeSpan.FromSeconds(10));
            Arrive(611);
            Arrive(612);
        }

        Assert.Equal(("612 of 1,000 nodes are here", TimeSpan.FromSeconds(30)), _standstill.Look());
    }

    [Fact]
    public async Task WatchAsync_NothingChanges_EndsWithWhatWasWaitedFor()
    {
        Arrive(612);
        var watch = _standstill.WatchAsync(_ => { }, () => "", CancellationToken.None);
        _clock.Advance(_standstill.Patience);
        var end = await watch;
        ErrorTable.AssertSays(
            "The run has stalled: {n} of {n} nodes are here, and nothing has changed for {n} s. Use fewer parties or processes, or reduce other load on this machine.",
            end.ExitCode,
            end.Message
        );
    }

    private void Arrive(int present) => _standstill.On(new RunLine.WaitingForNodes(present, 1000));

    /// <summary>A manual clock whose single timer fires at every advance.</summary>
    private sealed class HandClock : TimeProvider
    {
        private TimeSpan _now;
        private Action _tick = () => { };

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _tick = () => callback(state);
            return System.CreateTimer(_ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public void Advance(TimeSpan by)
        {
            _now += by;
            _tick();
        }
    }
}
