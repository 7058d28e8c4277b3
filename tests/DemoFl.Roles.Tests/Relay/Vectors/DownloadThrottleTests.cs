using DemoFl.Relay.Services;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Vectors;

public sealed class DownloadThrottleTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly TaskCompletionSource _taken = new();
    private readonly DownloadThrottle _turns;

    public DownloadThrottleTests() => _turns = new DownloadThrottle(atOnce: 1, _clock);

    [Fact]
    public async Task SendAsync_AllTurnsAreTaken_ALongModelWaitsAndAShortOneDoesNot()
    {
        var first = _turns.SendAsync(DownloadThrottle.Long, () => _taken.Task, default);
        var second = _turns.SendAsync(DownloadThrottle.Long, () => Task.CompletedTask, default);

        Assert.True(_turns.SendAsync(DownloadThrottle.Long - 1, () => Task.CompletedTask, default).IsCompletedSuccessfully);
        Assert.False(second.IsCompleted);
        _taken.SetResult();
        await Task.WhenAll(first, second).WaitAsync(DownloadThrottle.LongestWait / 2);
    }

    [Fact]
    public async Task SendAsync_WithLowBandwidth_ContinuesAfterItsPermitExpires()
    {
        var slow = _turns.SendAsync(int.MaxValue, () => _taken.Task, default);
        var next = _turns.SendAsync(DownloadThrottle.Long, () => Task.CompletedTask, default);

        _clock.Advance(DownloadThrottle.LongestTurn);

        await next.WaitAsync(DownloadThrottle.LongestWait / 2);
        Assert.False(slow.IsCompleted);
        _taken.SetResult();
        await slow;
    }

    [Fact]
    public async Task SendAsync_Fails_ThrowsAndGivesItsTurnBack()
    {
        await Assert.ThrowsAsync<IOException>(() =>
            _turns.SendAsync(DownloadThrottle.Long, () => Task.FromException(new IOException()), default)
        );

        Assert.True(_turns.SendAsync(DownloadThrottle.Long, () => Task.CompletedTask, default).IsCompletedSuccessfully);
    }
}
