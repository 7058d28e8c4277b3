using DemoFl.Institution.Ledgers;
using DemoFl.Ledger;

namespace DemoFl.Institution.Tests.Ledgers;

/// <summary>Ledger institutions on real connections keep one chain despite crashes and partitions.</summary>
[Slow]
public sealed class LedgerMemberTests
{
    private static readonly TimeSpan Patience = Timeouts.Hang;

    [Fact]
    public async Task Member_ThatDiesAndComesBack_HasTheSameLedgerAndSentNothingTwice()
    {
        await using var circle = new LedgerCircle(institutions: 4, blocks: 30);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => circle.StartAsync(i)));
        await circle.Seen[2].ReachesAsync(5);
        await circle.StopAsync(2);
        await circle.Seen[0].ReachesAsync(12);
        await circle.StartAsync(2);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => circle.Member(i).Completion.WaitAsync(Patience)));

        var chains = Enumerable
            .Range(0, 4)
            .Select(i => new LedgerFolder(Path.Combine(circle.FolderOf(i), LedgerMember.FolderName)).Open())
            .ToArray();
        Assert.All(chains, c => Assert.Equal(chains[0].Titles, c.Titles));
        Assert.Equal(30, chains[0].State.Height);
        Assert.DoesNotContain(circle.Seen.SelectMany(s => s.Events.All), e => e is LedgerEvent.Caught or LedgerEvent.Refused);
        Assert.Empty(circle.Seen.SelectMany(s => s.LostVotes));
    }

    /// <summary>With two of three online, every block has the votes of both.</summary>
    [Fact]
    public async Task Member_WhoseFolderLacksItsVotes_IsToldOnce()
    {
        await using var circle = new LedgerCircle(institutions: 3, blocks: 2);
        await Task.WhenAll(circle.StartAsync(0), circle.StartAsync(1));
        await circle.Seen[0].ReachesAsync(2);
        await circle.StopAsync(1);
        Directory.Delete(circle.FolderOf(1), recursive: true);
        await Task.WhenAll(circle.StartAsync(1), circle.StartAsync(2));
        await circle.Member(1).Completion.WaitAsync(Patience);
        Assert.Single(circle.Seen[1].LostVotes);
    }

    /// <summary>Two of four are no quorum; once the partition heals, all continue on one chain.</summary>
    [Fact]
    public async Task Members_InHalves_AddNothingUntilTheyAreWhole()
    {
        await using var circle = new LedgerCircle(institutions: 4, blocks: 25);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => circle.StartAsync(i)));
        await circle.Seen[0].ReachesAsync(5);
        circle.Streets.CutOff(0, 1);
        long before = Enumerable.Range(0, 4).Max(i => circle.Member(i).State.Height);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => circle.Seen[i].Reached.WhenAsync<int>(count => count == 1)));
        Assert.All(Enumerable.Range(0, 4), i => Assert.InRange(circle.Member(i).State.Height, before - 1, before + 1));
        circle.Streets.Heal();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => circle.Member(i).Completion.WaitAsync(Patience)));
        Assert.Single(Enumerable.Range(0, 4).Select(i => circle.Member(i).State.Last).Distinct());
    }

    /// <summary>With a tiny clip every gradient rounds to zero, so it also equals those of earlier blocks.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(1e-12)]
    public async Task Members_WithIdenticalGradients_CommitAllOfThem(double clip)
    {
        await using var circle = new LedgerCircle(institutions: 3, blocks: 3) { HasEqualData = true };
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => circle.StartAsync(i, Exact)));
        var last = await circle.Seen[0].ReachesAsync(3);

        Assert.Equal([0, 1, 2], last.Block.Contributions.Select(c => c.Holder));
        Assert.Single(last.Block.Contributions.DistinctBy(c => c.Hash));
        Assert.DoesNotContain(circle.Seen.SelectMany(s => s.Events.All), e => e is LedgerEvent.Refused);

        LedgerTerms Exact(LedgerTerms terms) => terms with { Epsilon = 0, Clip = clip, MinGradients = 3 };
    }

    [Fact]
    public async Task Member_WithOtherTermsThanItsFolder_SaysSo()
    {
        await using var circle = new LedgerCircle(institutions: 3, blocks: 5);
        await circle.StartAsync(0);
        await circle.StopAsync(0);
        var error = await Assert.ThrowsAsync<InvalidDataException>(() => circle.StartAsync(0, terms => terms with { Epsilon = 1 }));
        Assert.Contains("has a ledger with other terms", error.Message, StringComparison.Ordinal);
    }
}
