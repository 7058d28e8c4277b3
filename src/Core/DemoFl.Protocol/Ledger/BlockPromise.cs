using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>A party's persistent voting state for the next block. Prevents double voting after a restart.</summary>
/// <param name="Height">The block's height.</param>
/// <param name="Attempt">The last attempt in which it sent a message.</param>
internal sealed record BlockPromise(long Height, int Attempt)
{
    /// <summary>Its messages of this attempt and the previous one, for retransmission.</summary>
    public ImmutableArray<BlockMessage> Words { get; init; } = [];

    /// <summary>The locked block. Only a prevote quorum for another block in a later attempt releases the lock.</summary>
    public BlockChoice? Locked { get; init; }

    /// <summary>The latest block with a prevote quorum, which the party re-proposes.</summary>
    public BlockChoice? Valid { get; init; }

    /// <summary>The prevotes of that quorum. Persisted because all parties may restart at once.</summary>
    public ImmutableArray<SaidVote> Proof { get; init; } = [];
}

/// <summary>A vote and its sender.</summary>
internal sealed record SaidVote(int From, BlockMessage.Vote Vote);

/// <summary>A block and an attempt in which it had a quorum.</summary>
internal readonly record struct BlockChoice(Hash256 Block, int Attempt);
