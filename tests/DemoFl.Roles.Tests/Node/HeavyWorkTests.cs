using System.Collections.Concurrent;

namespace DemoFl.Node.Tests;

/// <summary>Arithmetic of seconds leaves the pool's threads to messages.</summary>
public sealed class HeavyWorkTests
{
    [Fact]
    public async Task RunAsync_Always_KeepsOffThePool() =>
        Assert.False(await HeavyWork.RunAsync(() => Thread.CurrentThread.IsThreadPoolThread, CancellationToken.None));

    [Fact]
    public async Task RunAsync_MoreThanTheMachineHasProcessors_TakesTurns()
    {
        var running = new ConcurrentDictionary<int, int>();
        int most = 0;
        using var hold = new ManualResetEventSlim();
        var work = Enumerable.Range(0, (2 * Environment.ProcessorCount) + 1).Select(i => HeavyWork.RunAsync(() =>
        {
            running[i] = i;
            InterlockedMax(ref most, running.Count);
            hold.Wait();
            running.TryRemove(i, out _);
        }, CancellationToken.None)).ToArray();

        hold.Set();
        await Task.WhenAll(work);

        Assert.InRange(most, 1, Environment.ProcessorCount);
    }

    [Fact]
    public async Task RunAsync_WorkThatFails_FailsTheSame() =>
        await Assert.ThrowsAsync<InvalidDataException>(() => HeavyWork.RunAsync<int>(() => throw new InvalidDataException(), CancellationToken.None));

    [Fact]
    public async Task RunAsync_WorkThatIsCancelled_IsCancelled() => await Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => HeavyWork.RunAsync<int>(() => throw new OperationCanceledException(), CancellationToken.None));

    /// <summary>Every node of a process has them at the same moment: ten thousand kept its pings waiting until its connections were given up.</summary>
    [Fact]
    public async Task LeadersOffers_OfKeys_AreAnsweredOffThePool()
    {
        var judged = new ConcurrentQueue<bool>();
        await using var federation = await Federation.StartAsync(Rules.Of(4, 1));
        federation.JoinAll(Enumerable.Range(0, 3).Select(_ => StubTrainer.Moving((_, _) => 0, 1)));
        federation.Join("party", StubTrainer.Moving((_, _) => 0, 1), o => o with { CanLead = false, Trust = new Watched(o.Trust, judged) });

        await federation.CompleteAsync();

        Assert.Equal([false, false, false], judged);
    }

    private static void InterlockedMax(ref int most, int now)
    {
        for (int seen = most; now > seen; seen = most)
        {
            Interlocked.CompareExchange(ref most, now, seen);
        }
    }

    /// <summary>Notes whether it is a thread of the pool on which a leader is judged.</summary>
    private sealed class Watched(ITrustPolicy inner, ConcurrentQueue<bool> judged) : ITrustPolicy
    {
        public bool VouchesForKeys => inner.VouchesForKeys;

        public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
        {
            if (claim.Name.StartsWith("n-", StringComparison.Ordinal))
            {
                judged.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            }

            return inner.Judge(claim, now);
        }
    }
}
