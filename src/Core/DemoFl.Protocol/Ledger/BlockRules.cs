namespace DemoFl.Protocol;

/// <summary>A ledger's party count, quorum sizes and timeouts.</summary>
/// <param name="Self">This party's index.</param>
/// <param name="Holders">Number of parties, n.</param>
/// <param name="Patience">Base timeout for the remaining vectors (at the proposer) and votes; grows with each attempt.</param>
/// <param name="Beat">Retransmission interval.</param>
internal sealed record BlockRules(int Self, int Holders, TimeSpan Patience, TimeSpan Beat)
{
    /// <summary>Vectors of a complete block, if some parties have no data; null for one per party.</summary>
    public int? AllVectors { get; init; }

    /// <summary>Vectors that suffice after the timeout; null for the quorum when voting, and the majority under proof of work.</summary>
    public int? MinVectors { get; init; }

    /// <summary>More than half of the parties.</summary>
    public int Majority => (Holders / 2) + 1;

    /// <summary>Votes needed to commit a block.</summary>
    public int Quorum => QuorumOf(Holders);

    /// <summary>Byzantine parties tolerated, f: the rest still form a quorum, and no two blocks can both reach one.</summary>
    public int Liars => Math.Min(Holders - Quorum, (2 * Quorum) - Holders - 1);

    /// <summary>
    /// More than two thirds, which tolerates fewer than a third Byzantine or crashed parties. With three parties the quorum is two: one may
    /// crash, but none may equivocate.
    /// </summary>
    public static int QuorumOf(int holders) => holders == 3 ? 2 : (2 * holders / 3) + 1;

    /// <summary>The proposer, chosen round-robin.</summary>
    public int WriterOf(long height, int attempt) => (int)((height - 1 + attempt) % Holders);
}
