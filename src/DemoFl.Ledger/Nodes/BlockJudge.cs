using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Block validator whose results are cached for all parties of a process. Thread-safe.</summary>
/// <param name="terms">The ledger's configuration.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BlockJudge(LedgerTerms terms)
{
    private readonly ConcurrentDictionary<Hash256, Lazy<ValidatedBlock>> _validated = new();
    private readonly ConditionalWeakTable<Contribution, object> _signed = [];

    /// <summary>The cached result for a block, or null.</summary>
    internal ValidatedBlock? Find(Hash256 block) => _validated.TryGetValue(block, out var validated) ? validated.Value : null;

    /// <summary>Validates a block against its parent's state.</summary>
    internal ValidatedBlock Judge(LedgerState before, Block block)
    {
        var validated = _validated
            .GetOrAdd(block.Head.Hash, _ => new Lazy<ValidatedBlock>(() =>
            {
                var (next, objection) = before.Judge(block.Head, block.Contributions);
                return new ValidatedBlock(block, next, objection);
            }))
            .Value;

        // Keep recent blocks for peers that ask, and older ones for proof-of-work reorganisations.
        foreach (
            var (hash, _) in _validated.Where(j =>
                j.Value.IsValueCreated && j.Value.Value.Block.Head.Height < block.Head.Height - terms.Writers.DeepestFork
            )
        )
        {
            _validated.TryRemove(hash, out var _);
        }

        return validated;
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
}

/// <summary>A block with its validation result.</summary>
/// <param name="Block">The block, without commit signatures.</param>
/// <param name="Next">State after the block; null if it is invalid.</param>
/// <param name="Objection">The reason why it is invalid, or null.</param>
internal sealed record ValidatedBlock(Block Block, LedgerState? Next, string? Objection);
