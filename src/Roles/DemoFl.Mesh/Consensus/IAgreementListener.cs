using System.Collections.Immutable;

namespace DemoFl.Mesh.Consensus;

/// <summary>What an institution makes of the agreement of all. Called from the consensus loop, one call at a time; must return quickly.</summary>
internal interface IAgreementListener
{
    /// <summary>What an earlier process of this institution knew to be agreed; the first call.</summary>
    void Recall(ConsensusSnapshot state);

    /// <summary>Something was agreed.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="now">The state after it.</param>
    /// <param name="rounds">The rounds committed in between, in order; where a snapshot skipped some, those after it.</param>
    void Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds);

    /// <summary>A note was agreed on, or had been when this process began: each once, in the order of the log.</summary>
    void Noted(long index, ReadOnlyMemory<byte> note)
    {
    }

    /// <summary>The run ended in this state, now or before this process began.</summary>
    void Ended(Agreement.RunEnded ended, ConsensusSnapshot state)
    {
    }

    /// <summary>What was agreed on up to here is known by what it comes to alone: notes in between are not told any more.</summary>
    void Skipped(ConsensusSnapshot to)
    {
    }

    /// <summary>Said once, when this institution has waited for a while: it began with an empty disk, and neither votes nor coordinates until all are there or have admitted it.</summary>
    void WaitsToCount()
    {
    }

    /// <summary>This institution began with an empty disk, and counts from now on: it votes, and may coordinate.</summary>
    void Counts()
    {
    }

    /// <summary>This member has less than it once acknowledged, and is no voter until <see cref="Counts"/>.</summary>
    void RolledBack(ConsensusEffect.RolledBack rollback)
    {
    }

    /// <summary>Another institution coordinates than before, as far as is known.</summary>
    void Follows(NodeId coordinator);

    /// <summary>This institution coordinates, and knows everything that was ever agreed. </summary>
    void TookOffice(ConsensusSnapshot state);

    /// <summary>This institution coordinates no more, if it did.</summary>
    void LeftOffice();
}
