using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Services;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Sessions;

/// <summary>Two processes with one key must not evict each other endlessly.</summary>
public sealed class DuplicateKeyCheckTests
{
    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly SessionTable _sessions = new();

    [Fact]
    public async Task Copy_OfANodeThatIsThere_IsRefusedAndTheFirstIsTold()
    {
        var first = Join(incarnation: 1);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => JudgeAsync(Process(2, from: "10.0.0.2"), first.Heard));
        Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
        Assert.Contains("at 10.0.0.1, takes part with the same key", refusal.Status.Detail, StringComparison.Ordinal);
        Assert.True(_sessions.Has(first));
        Assert.True(first.Outbox.TryRead(out var told));
        Assert.Equal("10.0.0.2", told.KeyShown.From);
    }

    /// <summary>The earlier process died without closing its connection.</summary>
    [Fact]
    public async Task NodeThatWasStartedAgain_ComesInOnceItsEarlierProcessHasFallenSilent()
    {
        Join(incarnation: 1);
        long began = _clock.GetTimestamp();
        await JudgeAsync(Process(2), () => { });
        Assert.InRange(_clock.GetElapsedTime(began), KeepAlives.LongestSilence, KeepAlives.LongestSilence + TimeSpan.FromSeconds(3));
    }

    [Fact]
    public async Task NodeWhoseEarlierProcessEnds_ComesInAtOnce()
    {
        var first = Join(incarnation: 1);
        long began = _clock.GetTimestamp();
        await JudgeAsync(Process(2), () => _sessions.Remove(first));
        Assert.InRange(_clock.GetElapsedTime(began), TimeSpan.Zero, TimeSpan.FromSeconds(0.5));
    }

    [Fact]
    public async Task NodeThatLostItsConnection_ComesInAtOnce()
    {
        Join(incarnation: 1);
        await new DuplicateKeyCheck(_sessions, _clock).RequireNoneAsync(Process(1), CancellationToken.None);
    }

    private static Session Process(int incarnation, string from = "10.0.0.1") =>
        new(Some.Node(1), new Credentials("alice", default, default), new Incarnation((UInt128)incarnation), canLead: true)
        {
            From = (from, from),
        };

    private Session Join(int incarnation)
    {
        var session = Process(incarnation);
        _sessions.Add(session);
        return session;
    }

    /// <summary>
    /// Runs off the test's synchronisation context, so that timer continuations run during each clock advance rather than later.
    /// </summary>
    private Task JudgeAsync(Session session, Action meanwhile) =>
        Task.Run(async () =>
        {
            var judging = new DuplicateKeyCheck(_sessions, _clock).RequireNoneAsync(session, CancellationToken.None);
            while (!judging.IsCompleted)
            {
                meanwhile();
                _clock.Advance(TimeSpan.FromMilliseconds(100));
                await Task.Yield();
            }

            await judging;
        });
}
