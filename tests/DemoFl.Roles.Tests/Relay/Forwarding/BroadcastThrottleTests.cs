using DemoFl.Relay.Services;

namespace DemoFl.Relay.Tests.Forwarding;

public sealed class BroadcastThrottleTests
{
    private static readonly TimeSpan ForEver = Timeout.InfiniteTimeSpan;

    [Fact]
    public async Task Send_MoreThanMayLeaveAtOnce_WaitsForOneThatWasTaken()
    {
        var frames = new BroadcastThrottle(2, ForEver);
        var taken = new TaskCompletionSource();
        int sent = 0;
        Task[] all = [.. Enumerable.Range(0, 3).Select(_ => frames.SendAsync(BroadcastThrottle.Long, () => Begin(taken.Task), default))];
        Assert.Equal(2, sent);
        await frames.SendAsync(BroadcastThrottle.Long - 1, () => Begin(Task.CompletedTask), default);
        Assert.Equal(3, sent);
        taken.SetResult();
        await Task.WhenAll(all);
        Assert.Equal(4, sent);

        Task Begin(Task end)
        {
            sent++;
            return end;
        }
    }

    [Fact]
    public async Task Send_BehindAStalledReceiver_Proceeds()
    {
        var frames = new BroadcastThrottle(1, TimeSpan.FromMilliseconds(1));
        var never = frames.SendAsync(BroadcastThrottle.Long, () => new TaskCompletionSource().Task, default);
        await frames.SendAsync(BroadcastThrottle.Long, () => Task.CompletedTask, default);
        Assert.False(never.IsCompleted);
    }
}
