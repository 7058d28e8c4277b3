using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Fetches blocks from peers and validates them. Thread-safe.</summary>
internal sealed class BlockFetcher(LedgerNodeSettings settings, LedgerChain chain, VectorPool vectors)
{
    /// <summary>Maximum blocks per catch-up batch.</summary>
    private const int Most = 50;

    private readonly HashSet<Hash256> _refused = [];

    /// <summary>Fetches and validates a block.</summary>
    public async Task<BlockVerdict> JudgeAsync(Hash256 block, int from, CancellationToken stop)
    {
        if (settings.Judge.Find(block) is not { } validated)
        {
            var found = settings.Memory.FindLocked(block) ?? await settings.Ways.FetchAsync(from, block, stop);
            if (found is null || !IsIntact(found, block))
            {
                return BlockVerdict.Missing;
            }

            var before = chain.StateBehind(found.Head.Previous);
            if (before is null || settings.Terms.Writers.ObjectionToWritten(before, found) is not null)
            {
                return BlockVerdict.Missing;
            }

            validated = settings.Judge.Judge(before, found);
        }

        // A vote is on the tip's successor. A block after another parent can be valid, but committing it would rewrite the chain.
        bool hasVotes = settings.Terms.Writers.HasVotes;
        if (hasVotes && validated.Block.Head.Previous != chain.State.Last)
        {
            return BlockVerdict.Missing;
        }

        // A Byzantine party can vote for an invalid block, but cannot adopt one: it has no next state.
        bool isAccepted = hasVotes ? settings.Holder.Accepts(validated.Objection) : validated.Next is not null;
        if (!isAccepted)
        {
            Refuse(validated);
            return BlockVerdict.Wrong;
        }

        return OmitsOwnVector(validated.Block) ? BlockVerdict.Incomplete : BlockVerdict.Right;
    }

    /// <summary>Fetches a peer's valid successors of the local tip; null if there are none.</summary>
    public async Task<IReadOnlyList<(Block Block, LedgerState State)>?> FetchBehindAsync(int from, CancellationToken stop)
    {
        var news = new List<(Block, LedgerState)>();
        var state = chain.State;
        while (news.Count < Most && await settings.Ways.FetchBehindAsync(from, state.Last, stop) is { } next)
        {
            try
            {
                state = state.And(next);
            }
            catch (InvalidDataException)
            {
                // This peer's block is invalid; another peer can supply the right one.
                break;
            }

            news.Add((next, state));
        }

        return news.Count > 0 ? news : null;
    }

    /// <summary>Describes a committed block of a peer that conflicts with the local chain; null if there is none.</summary>
    public async Task<string?> FindForkAsync(int from, BlockMessage.Found[] titles, CancellationToken stop)
    {
        for (int height = titles.Length - 2; height >= 0; height--)
        {
            if (await settings.Ways.FetchBehindAsync(from, titles[height].Block, stop) is not { } other)
            {
                continue;
            }

            if (other.Head.Hash == titles[height + 1].Block || chain.StateBehind(titles[height].Block) is not { } before)
            {
                return null;
            }

            try
            {
                before.And(other);
            }
            catch (InvalidDataException)
            {
                return null;
            }

            var own = settings.Memory.Behind(titles[height].Block)!;
            string[] both =
            [
                .. own
                    .Signatures.Select(s => s.Holder)
                    .Intersect(other.Signatures.Select(s => s.Holder))
                    .Select(h => settings.Terms.Holders[h].Name),
            ];
            return $"The ledger has forked: {settings.Terms.Holders[from].Name} has a different block {height + 1}, and each version has a quorum. Both were signed by {string.Join(", ", both)}, some of whom are Byzantine. "
                + "This party has stopped; contact their operators.";
        }

        return null;
    }

    private static bool IsIntact(Block block, Hash256 hash) =>
        block.Head.Hash == hash && BlockHead.HashOf(block.Contributions) == block.Head.Contributions;

    /// <summary>Whether this party has a vector that the block could hold, and the block has none of them.</summary>
    private bool OmitsOwnVector(Block block)
    {
        var own = vectors.OwnFor(block.Head.Previous).Where(IsEligible).ToArray();
        return own.Length > 0 && !block.Contributions.Any(IsOwn);

        // All pseudonyms in a block were admitted by one key.
        bool IsEligible(Contribution vector) => vector.By is null || KeyOf(vector).SequenceEqual(KeyOf(block.Contributions[0]));
        bool IsOwn(Contribution vector) => own.Any(o => o.Holder == vector.Holder && o.Hash == vector.Hash);
        static ReadOnlySpan<byte> KeyOf(Contribution vector) => vector.By!.Round.PublicKey.Span;
    }

    /// <summary>Reports a rejected block, once per block.</summary>
    private void Refuse(ValidatedBlock validated)
    {
        lock (_refused)
        {
            if (!_refused.Add(validated.Block.Head.Hash))
            {
                return;
            }
        }

        var head = validated.Block.Head;
        var holders = settings.Terms.Holders;
        bool isWriterKnown = head.Writer >= 0 && head.Writer < holders.Length;
        string writer = isWriterKnown ? holders[head.Writer].Name : "nobody";
        settings.Observer?.On(new LedgerEvent.Refused(head.Height, writer, validated.Objection!));
    }
}
