using DemoFl.Wire.Connections;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Wire.Tests.Connections;

public sealed class JoinQueueTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly JoinQueue _queue = new();

    [Fact]
    public async Task TakeTurnAsync_AllAreTaken_WaitsForOneToEnd()
    {
        var turns = await Task.WhenAll(Enumerable.Range(0, JoinQueue.AtATime).Select(_ => TakeAsync()));
        var next = TakeAsync();
        Assert.False(next.IsCompleted);
        turns[0].Dispose();
        (await next).Dispose();
    }

    [Fact]
    public async Task Late_OthersAreAnswered_ComesOnlyWhenNobodyIs()
    {
        using var slow = await TakeAsync();
        using var other = await TakeAsync();
        var almost = JoinTurn.Patience - TimeSpan.FromSeconds(1);
        for (int i = 0; i < 10; i++)
        {
            _clock.Advance(almost);
            other.Answered();
            Assert.False(slow.Late.IsCancellationRequested);
        }

        _clock.Advance(almost);
        Assert.False(slow.Late.IsCancellationRequested);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.True(slow.Late.IsCancellationRequested);
    }

    private Task<JoinTurn> TakeAsync() => _queue.TakeTurnAsync(_clock, CancellationToken.None);
}
