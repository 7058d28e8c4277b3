using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Wire.Tests;

public sealed class TimedMailTests
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(1);

    private readonly Channel<string> _mail = Channel.CreateBounded<string>(4);

    [Slow]
    [Fact]
    public async Task ReadAsync_WaitEndsJustAsItBegins_LosesNothingThatComesAfter()
    {
        using var clock = new HastyClock();
        int lost = 0;

        // A busy machine has fewer races in that time.
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Wait; )
        {
            var reading = _mail.Reader.ReadAsync(Wait, clock, CancellationToken.None);
            clock.AwaitFiring();
            _mail.Writer.TryWrite("vector");
            lost += await reading is not null || _mail.Reader.TryRead(out _) ? 0 : 1;
        }

        Assert.Equal(0, lost);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ReadAsync_ClosedMeanwhile_SaysSoAndWhy(bool hasReason)
    {
        var reason = hasReason ? new IOException("cut") : null;
        var reading = _mail.Reader.ReadAsync(Wait, new FakeTimeProvider(), CancellationToken.None).AsTask();

        _mail.Writer.Complete(reason);

        Assert.Same(reason, (await Assert.ThrowsAsync<ChannelClosedException>(() => reading)).InnerException);
    }

    /// <summary>Fires timers within microseconds on another thread, as if the caller were preempted for the whole wait.</summary>
    private sealed class HastyClock : TimeProvider, IDisposable
    {
        private volatile Action? _due;
        private volatile bool _isOver;

        public HastyClock() => new Thread(FireAlways) { IsBackground = true }.Start();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var never = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
            _due = () => callback(state);
            Thread.SpinWait(Random.Shared.Next(16));
            return never;
        }

        public void AwaitFiring() => SpinWait.SpinUntil(() => _due is null);

        public void Dispose() => _isOver = true;

        private void FireAlways()
        {
            while (!_isOver)
            {
                if (_due is { } fire)
                {
                    Thread.SpinWait(Random.Shared.Next(32));
                    fire();
                    _due = null;
                }
            }
        }
    }
}
