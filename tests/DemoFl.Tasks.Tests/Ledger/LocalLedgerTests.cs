using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger.Tests;

/// <summary>In-process ledgers with honest and Byzantine parties.</summary>
[Slow]
public sealed class LocalLedgerTests
{
    [Fact]
    public async Task Run_HonestParties_LearnWithRoundRobinProposers()
    {
        using var made = new SyntheticLedger();
        var seen = await made.WriteAsync(60);
        Assert.Equal([0, 1, 2, 3, 4, 0], seen.Blocks.Take(6).Select(b => b.Block.Head.Writer));
        Assert.All(seen.Blocks, b => Assert.Equal(5, b.Block.Contributions.Length));
        Assert.Empty(seen.Refused);
        Assert.InRange(seen.State.Network.ErrorOn(SyntheticLedger.ExamplesOf(99, 1_000)), 0, 0.08);
    }

    [Fact]
    public async Task Run_ByzantineProposers_AreRejectedAndTheNextProposes()
    {
        using var made = new SyntheticLedger(holders: 7, byzantine: 2);
        var seen = await made.WriteAsync(8);
        Assert.Equal([0, 1, 2, 3, 4, 0, 0, 0], seen.Blocks.Select(b => b.Block.Head.Writer));
        Assert.Equal([(6, "holder-6"), (6, "holder-7"), (7, "holder-7")], seen.Refused.Select(r => (r.Height, r.Writer)));
        Assert.All(seen.Refused, r => Assert.Equal("its model does not match the one recomputed from its vectors", r.Objection));
    }

    /// <summary>Beyond the fault threshold, Byzantine parties can certify an invalid block, but an honest party detects it.</summary>
    [Fact]
    public async Task Run_ByzantineMajority_IsDetected()
    {
        using var made = new SyntheticLedger(holders: 4, byzantine: 3);
        var error = await Assert.ThrowsAsync<LedgerBrokenException>(() => made.WriteAsync(3));
        Assert.Contains("its model does not match the one recomputed from its vectors", error.Message, StringComparison.Ordinal);
    }

    /// <summary>No block needs a computing node's vector or vote, so the others could leave it behind.</summary>
    [Fact]
    public async Task Run_SlowComputingNode_KeepsUpAndWritesItsBlock()
    {
        using var made = new SyntheticLedger(holders: 6);
        var start = LedgerStart.Of(made.Terms with { ComputingNodes = [5] });
        var holders = made.Holders.SetItem(5, new SlowHolder(5, made.KeyOf(5)));
        var seen = new SyntheticLedger.Seen();

        await LocalLedger.RunAsync(stop: null, start, holders, blocks: 6, seen, CancellationToken.None);

        Assert.Equal([0, 1, 2, 3, 4, 5], seen.Blocks.Select(b => b.Block.Head.Writer));
    }

    [Fact]
    public async Task Run_Garbage_IsLeftOutAndDoesNotKeepOthersFromLearning()
    {
        using var made = new SyntheticLedger(holders: 12, garbage: 3);
        var seen = await made.WriteAsync(60);
        double leftOut = seen.Blocks.Average(b => b.State.LeftOut.Count(h => h is "holder-1" or "holder-2" or "holder-3"));
        Assert.InRange(leftOut, 2.5, 3);
        Assert.InRange(seen.State.Network.ErrorOn(SyntheticLedger.ExamplesOf(99, 1_000)), 0, 0.1);
    }

    [Fact]
    public async Task Run_ProofOfWork_BlocksMeetTheTarget()
    {
        using var made = new SyntheticLedger(holders: 3, writers: "work");
        var seen = await made.WriteAsync(4);
        Assert.Equal(4, seen.State.Height);
        Assert.All(seen.Blocks, b => Assert.True(WorkTarget.IsReached(b.Block.Head.Hash, b.Block.Head.Difficulty)));

        // A slow block lowers the difficulty, by half at most.
        Assert.Equal(WorkTarget.First, seen.Blocks.First().Block.Head.Difficulty);
        Assert.All(seen.Blocks.Zip(seen.Blocks.Skip(1)), pair =>
            Assert.True(pair.Second.Block.Head.Difficulty >= pair.First.Block.Head.Difficulty / 2)
        );
    }

    [Fact]
    public async Task Run_ProofOfWorkWithByzantineMiners_RejectsTheirBlocksAndFinishes()
    {
        using var made = new SyntheticLedger(holders: 7, byzantine: 2, writers: "work");
        using var forged = new ManualResetEventSlim();
        var holders = made.Holders.Take(5).Select(Holder (honest) => new LateMiner(honest.Place, made.KeyOf(honest.Place), forged));
        var seen = new SyntheticLedger.Seen { OnRefused = forged.Set };

        var last = await LocalLedger.RunAsync(
            stop: null,
            LedgerStart.Of(made.Terms),
            [.. holders, .. made.Holders.Skip(5)],
            2,
            seen,
            default
        );

        Assert.Equal(2, last.Height);
        Assert.NotEmpty(seen.Refused);
        Assert.All(seen.Blocks, added => Assert.InRange(added.Block.Head.Writer, 0, 4));
    }

    /// <summary>A verdict and its commit are two steps, between which other blocks are validated.</summary>
    [Fact]
    public void Agree_AfterLaterAndForgedBlocksWereValidated_FindsItsBlock()
    {
        using var made = new SyntheticLedger();
        var judge = new BlockJudge(made.Terms);
        var slow = new LedgerChain(LedgerStart.Of(made.Terms), new LastBlocks(), judge, observer: null);
        var state = slow.State;
        for (int height = 1; height <= 4; height++)
        {
            var block = made.BlockAfter(state);
            judge.Judge(state, block with { Head = block.Head with { Height = 1_000 } });
            state = judge.Judge(state, block).Next!;
        }

        slow.Agree(state.Last, block => block);
        Assert.Equal(4, slow.State.Height);

        var early = state.Title.Previous;
        judge.Judge(state, made.BlockAfter(state));
        Assert.Null(judge.Find(early));
    }

    [Fact]
    public async Task Judge_ProposalAfterAnEarlierBlock_GetsNoVote()
    {
        using var made = new SyntheticLedger();
        var settings = made.SettingsOf(0, made.Terms);
        var chain = new LedgerChain(LedgerStart.Of(made.Terms), settings.Memory, settings.Judge, observer: null);
        var first = made.BlockAfter(chain.State);
        var rival = first with { Head = first.Head with { Writer = 1 } };
        settings.Judge.Judge(chain.State, first);
        settings.Judge.Judge(chain.State, rival);
        var fetcher = new BlockFetcher(settings, chain, new VectorPool());
        Assert.Equal(BlockVerdict.Right, await fetcher.JudgeAsync(rival.Head.Hash, from: 1, default));

        chain.Agree(first.Head.Hash, block => block);
        Assert.Equal(BlockVerdict.Missing, await fetcher.JudgeAsync(rival.Head.Hash, from: 1, default));
    }

    /// <summary>No pseudonym repeats across blocks, and each party contributes once per block.</summary>
    [Fact]
    public async Task Run_UnderPseudonyms_NamesNobodyTwice()
    {
        using var made = new SyntheticLedger(holders: 4, hasPseudonyms: true);
        var seen = await made.WriteAsync(4);
        string[] names = [.. seen.Blocks.SelectMany(b => b.Block.Contributions).Select(c => c.By!.Name)];
        Assert.Equal(16, names.Distinct().Count());
        Assert.Equal([0, 1, 2, 3], seen.Blocks.Select(b => b.Block.Contributions[0].By!.Round.Issuer));
        Assert.DoesNotContain(seen.Blocks.SelectMany(b => b.Block.Contributions), c =>
            made.Terms.Holders.Any(h => h.Key.AsSpan().SequenceEqual(c.By!.Key.Span))
        );
    }

    [Fact]
    public async Task Spent_Epsilon_AddsUpOverBlocks()
    {
        using var made = new SyntheticLedger(epsilon: 0.3);
        Assert.Equal([0.3, 0.6, 0.9], (await made.WriteAsync(3)).Blocks.Select(b => Math.Round(b.State.Spent!.Value, 9)));
    }

    /// <summary>Mines only once an invalid block was rejected, so that a Byzantine party finds the first.</summary>
    private sealed class LateMiner(int place, IdentityKey key, ManualResetEventSlim forged)
        : Holder(place, key, SyntheticLedger.ExamplesOf(place, 40))
    {
        public override BlockHead Write(LedgerState state, IReadOnlyList<Contribution> contributions)
        {
            forged.Wait(TimeSpan.FromMinutes(4));
            return base.Write(state, contributions);
        }
    }

    /// <summary>Takes as long to validate its first block as the others need for many.</summary>
    private sealed class SlowHolder(int place, IdentityKey key) : Holder(place, key, SyntheticLedger.ExamplesOf(place, 1))
    {
        private int _blocks;

        public override bool Accepts(string? objection)
        {
            if (Interlocked.Increment(ref _blocks) == 1)
            {
                Thread.Sleep(TimeSpan.FromSeconds(2));
            }

            return base.Accepts(objection);
        }
    }
}
