using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>BFT voting with round-robin proposers. Parties sign a block after recomputing it (<see cref="BlockVoting"/>).</summary>
internal sealed record RoundRobinRule : WriterRule
{
    internal override bool IsLongWork => false;

    internal override bool HasVotes => true;

    internal override int DeepestFork => 1;

    internal override IBlockMachine Begin(BlockRules rules, IReadOnlyList<BlockMessage.Found> chain, BlockPromise? promise) =>
        new BlockVoting(rules, chain[^1].Height, chain[^1].Block, promise, TimeSpan.Zero);

    internal override BlockHead Finish(BlockHead head, LedgerState before, TimeProvider clock, Func<bool> isOver) => head;

    internal override BlockSignature[] Vouch(BlockHead head, Holder writer) => [];

    internal override Block Agree(Block written, int attempt, SignedMessageStore words) =>
        written with
        {
            Attempt = attempt,
            Signatures = [.. words.AllOf(VoteFor(written.Head, attempt)).Select(w => new BlockSignature(w.From, w.Signature))],
        };

    internal override string? ObjectionToWritten(LedgerState before, Block block) => null;

    internal override string? ObjectionTo(LedgerState before, Block block)
    {
        var holders = before.Terms.Holders;
        var signatures = block.Signatures;
        int quorum = BlockRules.QuorumOf(before.Terms.Holders.Length);
        var vote = VoteFor(block.Head, block.Attempt);
        if (IsUnordered(signatures))
        {
            return "its signatures are duplicated or out of order";
        }

        if (signatures.FirstOrDefault(s => !new SignedWord(s.Holder, vote, s.Signature).IsGenuine(before.Terms)) is { } forged)
        {
            return $"{holders[forged.Holder].Name}'s signature is invalid";
        }

        if (signatures.Length < quorum)
        {
            return $"{signatures.Length} of {holders.Length} parties have signed it, but the quorum is {quorum}";
        }

        return null;
    }

    /// <summary>The precommit vote that a block's commit signatures sign.</summary>
    private static BlockMessage.Vote VoteFor(BlockHead head, int attempt) =>
        new(head.Previous, head.Height, attempt, VoteStep.Precommit, head.Hash);

    private static bool IsUnordered(ImmutableArray<BlockSignature> signatures) =>
        signatures.Where((s, i) => i > 0 && s.Holder <= signatures[i - 1].Holder).Any();
}
