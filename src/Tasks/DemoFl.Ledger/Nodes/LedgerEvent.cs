using System.Collections.Immutable;

namespace DemoFl.Ledger;

/// <summary>An event that a party observes on its ledger.</summary>
internal abstract record LedgerEvent
{
    private LedgerEvent() { }

    /// <summary>A block was added.</summary>
    /// <param name="Block">The block.</param>
    /// <param name="State">State after the block.</param>
    public sealed record Added(Block Block, LedgerState State) : LedgerEvent;

    /// <summary>This party rejected an invalid block.</summary>
    /// <param name="Height">The block's height.</param>
    /// <param name="Writer">The proposer's name.</param>
    /// <param name="Objection">The reason.</param>
    public sealed record Refused(long Height, string Writer, string Objection) : LedgerEvent;

    /// <summary>Equivocation: a party signed two conflicting messages.</summary>
    /// <param name="Who">The party's name.</param>
    /// <param name="Proof">Both messages, verifiable with the keys in the terms.</param>
    public sealed record Caught(string Who, ImmutableArray<SignedWord> Proof) : LedgerEvent;

    /// <summary>A reorganisation reverted this many blocks that were considered final.</summary>
    public sealed record Overturned(int Blocks) : LedgerEvent;
}

/// <summary>More parties are Byzantine than the ledger tolerates, so the valid chain cannot be determined.</summary>
internal sealed class LedgerBrokenException(string message) : Exception(message);
