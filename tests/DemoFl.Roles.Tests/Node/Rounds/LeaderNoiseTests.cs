using System.Runtime.InteropServices;
using DemoFl.Node.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Node.Tests.Rounds;

/// <summary>A leader's released sum has the full requested noise and is identical on every request.</summary>
public sealed class LeaderNoiseTests
{
    private const int Length = 20_000;
    private const uint Deviation = 1 << 20;

    private static readonly SubjectOrder Order = new(
        Some.Run,
        new Round(1),
        new SubjectTerms("private-training", default, Length) { Noise = new NoiseTerms(Deviation, 9, 1, PrivacyUnit.Record) },
        Layout.Masked,
        [Some.Node(1), Some.Node(2), Some.Node(3)],
        3,
        TimeSpan.FromSeconds(30),
        TimeSpan.FromSeconds(30)
    );

    [Fact]
    public async Task Release_WithNoise_IsTheMasksAndAllOfIt()
    {
        await using var round = Open(Order);
        long[] noise = [.. (await ReleaseAsync(round)).Zip(await MasksAloneAsync(), (a, b) => a - b)];
        Assert.InRange(Math.Sqrt(noise.Average(n => (double)n * n)) / Deviation, 0.97, 1.03);
    }

    /// <summary>Two independent samples could be averaged to reduce the noise.</summary>
    [Fact]
    public async Task Release_AskedForAgain_IsTheSameAlsoAfterAReconnect()
    {
        var round = Open(Order);
        long[] first = await ReleaseAsync(round);
        Assert.Equal(first, await ReleaseAsync(round));

        await using var next = await round.HandOnAsync();
        Assert.Equal(first, await ReleaseAsync(next));
    }

    [Fact]
    public async Task Release_OfTwoLeaders_HasNoiseOfItsOwn()
    {
        await using var one = Open(Order);
        await using var other = Open(Order);
        long[] difference = [.. (await ReleaseAsync(one)).Zip(await ReleaseAsync(other), (a, b) => a - b)];
        Assert.InRange(Math.Sqrt(difference.Average(n => (double)n * n)) / Deviation, 1.37, 1.46);
    }

    /// <summary>The second connection reaches a server that has lost the locked sum.</summary>
    [Fact]
    public async Task Release_AfterALockedSumAndADropout_HasTheSameNoiseOnce()
    {
        var round = Open(Order);
        long[] expected = await ReleaseAsync(round);
        round.Hold(Some.Node(4), default, SeedOf(Some.Node(4)));
        var all = new LockedSum([.. Order.Participants.Add(Some.Node(4)).Select(party => (party, default(Nonce)))], IsFolded: false);
        var leaders = new LeaderSet(Some.Run, new Term(1), [new Seat(new Slot(0), Some.Node(9), default, new Term(1))]);
        var release = new NodeEffect.ReleaseSum(Order, leaders, new Slot(0), Attempt.First, all.Parties[..3]) { Locked = all };

        long[] locked = await StreamAsync(round, SumTerms.Of(all));
        await using var next = await round.HandOnAsync();
        long[] rest = await StreamAsync(next, SumTerms.Of(release, isUploaded: true));

        Assert.Equal(expected, locked.Zip(rest, (a, b) => a + b));
        Assert.Equal(expected, await StreamAsync(next, SumTerms.Of(release, isUploaded: false)));
        Assert.Empty(locked.Intersect(await StreamAsync(next, new SumTerms(all.Parties, []))));
    }

    private static async Task<long[]> StreamAsync(OpenRound round, SumTerms terms)
    {
        using var sum = new StreamedSum(Order, round.SeedsOf(terms), []);
        return MemoryMarshal.Cast<byte, long>((await sum.Vector.ReadAsync(0)).Span).ToArray();
    }

    private static Task<long[]> MasksAloneAsync()
    {
        var plain = Open(Order with { Terms = Order.Terms with { Noise = null } });
        return ReleaseAsync(plain);
    }

    private static OpenRound Open(SubjectOrder order)
    {
        var round = new OpenRound(order, new SpareVectors());
        foreach (var party in order.Participants)
        {
            round.Hold(party, default, SeedOf(party));
        }

        return round;
    }

    private static async Task<long[]> ReleaseAsync(OpenRound round)
    {
        var (vector, _) = await round.Masks.OfAsync([.. Order.Participants.Select(p => round.MaskOf(p, default))], []);
        return [.. Enumerable.Range(0, vector.Length).Select(vector.SignedAt)];
    }

    private static MaskSeed SeedOf(NodeId party) => new(party.Value.ToArray().AsSpan(0, MaskSeed.Size));
}
