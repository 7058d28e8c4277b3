namespace DemoFl.Protocol;

/// <summary>An action that an <see cref="IBlockMachine"/> asks its host to perform.</summary>
internal abstract record BlockEffect
{
    private BlockEffect() { }

    /// <summary>Persist the voting state and its locked block before any later effect.</summary>
    public sealed record Save(BlockPromise Promise) : BlockEffect;

    /// <summary>Sign and broadcast the message.</summary>
    public sealed record Say(BlockMessage Message) : BlockEffect;

    /// <summary>Rebroadcast a party's signed message.</summary>
    public sealed record Repeat(int From, BlockMessage Message) : BlockEffect;

    /// <summary>
    /// Build the next block from the received vectors and reply with <see cref="BlockInput.Written"/>. Cancels any build in progress.
    /// </summary>
    public sealed record Write : BlockEffect;

    /// <summary>Fetch the block, validate it by recomputation and reply with <see cref="BlockInput.Judged"/>.</summary>
    /// <param name="Block">The block.</param>
    /// <param name="From">A party that should have it.</param>
    public sealed record Judge(Hash256 Block, int From) : BlockEffect;

    /// <summary>The block, already validated, is the new chain tip.</summary>
    /// <param name="Block">The block.</param>
    /// <param name="Attempt">The attempt in which it was committed.</param>
    public sealed record Agreed(Hash256 Block, int Attempt) : BlockEffect;

    /// <summary>The party is ahead: fetch its blocks and reply with <see cref="BlockInput.Moved"/>.</summary>
    public sealed record CatchUp(int From) : BlockEffect;

    /// <summary>Ask the party for an unknown parent block and reply with <see cref="BlockInput.Heard"/>.</summary>
    public sealed record Seek(Hash256 Block, int From) : BlockEffect;

    /// <summary>
    /// A reorganisation reverted this many blocks, including settled ones: most hash power is dishonest, or there was a long partition.
    /// </summary>
    public sealed record Overturned(int Blocks) : BlockEffect;

    /// <summary>A party equivocated. The two signed messages are publicly verifiable proof.</summary>
    public sealed record Caught(int Who, BlockMessage First, BlockMessage Second) : BlockEffect;

    /// <summary>A party names a different parent block. If it can prove that block committed, the chain has forked.</summary>
    public sealed record Doubt(int From) : BlockEffect;

    /// <summary>A quorum precommitted an invalid block: there are more Byzantine parties than the ledger tolerates.</summary>
    public sealed record Outvoted(Hash256 Block) : BlockEffect;
}
