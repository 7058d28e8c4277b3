using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>A party's crash-safe storage. Writes are durable when they return. Thread-safe.</summary>
internal interface ILedgerMemory
{
    /// <summary>The last saved voting state, or null.</summary>
    SavedPromise? Promise { get; }

    /// <summary>Saves the voting state and the locked block.</summary>
    void Save(SavedPromise promise, Block? locked);

    /// <summary>The locked block if it has this hash, otherwise null.</summary>
    Block? FindLocked(Hash256 block);

    /// <summary>
    /// The saved own contribution for the block after this parent, or null. Drawing another would spend privacy budget again.
    /// </summary>
    Contribution? FindOwn(Hash256 last);

    /// <summary>Saves the party's contribution. Must be called before it is sent.</summary>
    void SaveOwn(Hash256 last, Contribution own);

    /// <summary>Adds a block, orphaning any blocks at or above its height.</summary>
    void Add(Block block);

    /// <summary>The successor of a block, or null.</summary>
    Block? Behind(Hash256 last);
}

/// <summary>Voting state, with the signed votes that justify it.</summary>
internal sealed record SavedPromise(BlockPromise Promise, IReadOnlyList<SignedWord> Proof);
