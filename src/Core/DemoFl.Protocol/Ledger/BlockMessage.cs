namespace DemoFl.Protocol;

/// <summary>A consensus message about the next block, signed by its sender.</summary>
/// <param name="Previous">Hash of the parent block; the genesis hash for the first block.</param>
/// <param name="Height">Height of the block being decided.</param>
/// <param name="Attempt">The Tendermint round, from 0. The proposer changes with each.</param>
internal abstract record BlockMessage(Hash256 Previous, long Height, int Attempt)
{
    /// <summary>Announces the sender's height and attempt.</summary>
    public sealed record Standing(Hash256 Previous, long Height, int Attempt) : BlockMessage(Previous, Height, Attempt);

    /// <summary>The block proposed in this attempt.</summary>
    /// <param name="Previous">As above.</param>
    /// <param name="Height">As above.</param>
    /// <param name="Attempt">As above.</param>
    /// <param name="Block">The block.</param>
    /// <param name="Since">For a re-proposal, the attempt in which the block had a prevote quorum (Tendermint's validRound).</param>
    public sealed record Proposal(Hash256 Previous, long Height, int Attempt, Hash256 Block, int? Since)
        : BlockMessage(Previous, Height, Attempt);

    /// <summary>A vote.</summary>
    /// <param name="Previous">As above.</param>
    /// <param name="Height">As above.</param>
    /// <param name="Attempt">As above.</param>
    /// <param name="Step">Prevote or precommit.</param>
    /// <param name="Block">The block's hash; null for a nil vote.</param>
    public sealed record Vote(Hash256 Previous, long Height, int Attempt, VoteStep Step, Hash256? Block)
        : BlockMessage(Previous, Height, Attempt);

    /// <summary>A block mined by proof of work.</summary>
    /// <param name="Previous">As above.</param>
    /// <param name="Height">As above.</param>
    /// <param name="Block">The block's hash, which proves the work.</param>
    /// <param name="Difficulty">Expected number of hashes to mine it.</param>
    /// <param name="Time">Start of mining, in Unix milliseconds.</param>
    public sealed record Found(Hash256 Previous, long Height, Hash256 Block, ulong Difficulty, long Time)
        : BlockMessage(Previous, Height, 0);
}

/// <summary>The two voting steps of a Tendermint round.</summary>
internal enum VoteStep
{
    /// <summary>The voter considers the block valid.</summary>
    Prevote = 1,

    /// <summary>The voter saw a prevote quorum and locks on the block.</summary>
    Precommit = 2,
}
