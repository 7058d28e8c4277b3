using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>
/// Block validator whose results are cached for all parties of a process. A result stays until every party's chain has passed it, because
/// a chain commits a block from this cache, at any time after the verdict. Thread-safe.
/// </summary>
/// <param name="terms">The ledger's configuration.</param>
internal sealed class BlockJudge(LedgerTerms terms)
{
    private readonly ConcurrentDictionary<Hash256, Entry> _validated = new();
    private readonly ConcurrentQueue<LedgerChain> _chains = new();
    private readonly ConditionalWeakTable<Contribution, object> _signed = [];

    /// <summary>The cached result for a block, or null.</summary>
    internal ValidatedBlock? Find(Hash256 block) => _validated.TryGetValue(block, out var entry) ? entry.Result.Value : null;

    /// <summary>Keeps the results that a chain may still commit.</summary>
    internal void Serve(LedgerChain chain) => _chains.Enqueue(chain);

    /// <summary>Validates a block against its parent's state.</summary>
    internal ValidatedBlock Judge(LedgerState before, Block block)
    {
        // Keep recent blocks for peers that ask, and older ones for proof-of-work reorganisations.
        long slowest = _chains.Select(chain => chain.State.Height).DefaultIfEmpty(before.Height).Min();
        foreach (var passed in _validated.Where(entry => entry.Value.Height <= slowest - terms.Writers.DeepestFork))
        {
            _validated.TryRemove(passed);
        }

        return _validated.GetOrAdd(block.Head.Hash, _ => new Entry(before.Height + 1, new(Validate))).Result.Value;

        ValidatedBlock Validate()
        {
            var (next, objection) = before.Judge(block.Head, block.Contributions);
            return new ValidatedBlock(block, next, objection);
        }
    }

    /// <summary>Whether a vector has the model's length, is in range and is signed for the block after the given parent.</summary>
    internal bool IsRight(Hash256 last, Contribution vector)
    {
        if (_signed.TryGetValue(vector, out object? parent))
        {
            return parent.Equals(last);
        }

        bool isRight = vector.Vector.Length == terms.Length && vector.IsInRange && vector.IsSigned(terms, last);
        if (isRight)
        {
            _signed.TryAdd(vector, last);
        }

        return isRight;
    }

    /// <param name="Height">The height after the block's parent. An invalid block's header may claim any other.</param>
    /// <param name="Result">Computed once, by the first party that asks.</param>
    private sealed record Entry(long Height, Lazy<ValidatedBlock> Result);
}

/// <summary>A block with its validation result.</summary>
/// <param name="Block">The block, without commit signatures.</param>
/// <param name="Next">State after the block; null if it is invalid.</param>
/// <param name="Objection">The reason why it is invalid, or null.</param>
internal sealed record ValidatedBlock(Block Block, LedgerState? Next, string? Objection);
