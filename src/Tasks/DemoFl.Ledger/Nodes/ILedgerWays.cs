using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Transport between ledger parties. Messages may be lost. Thread-safe.</summary>
internal interface ILedgerWays
{
    /// <summary>Broadcasts this party's or another party's signed message.</summary>
    void Tell(SignedWord word);

    /// <summary>Offers all peers a contribution for the block after <paramref name="last"/>.</summary>
    void Offer(Hash256 last, Contribution vector);

    /// <summary>Fetches a block that a peer has seen, committed or not; null if the peer does not supply it.</summary>
    Task<Block?> FetchAsync(int from, Hash256 block, CancellationToken cancellation);

    /// <summary>Fetches a block's successor in a peer's chain; null if the peer has none or does not know the block.</summary>
    Task<Block?> FetchBehindAsync(int from, Hash256 last, CancellationToken cancellation);

    /// <summary>Asks a peer to blind-sign a pseudonym for the next block; null if it does not answer or has another tip.</summary>
    /// <param name="issuer">The peer's party index.</param>
    /// <param name="last">The last block.</param>
    /// <param name="blinded">The blinded message of a <see cref="BlindRequest"/>; empty to request only the key.</param>
    /// <param name="cancellation">Cancels the request.</param>
    Task<PassAnswer?> AskPassAsync(int issuer, Hash256 last, ReadOnlyMemory<byte> blinded, CancellationToken cancellation);
}
