using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>In-process transport between parties.</summary>
internal sealed class InProcessLedgerTransport(IReadOnlyList<LedgerNode> all, int self) : ILedgerWays
{
    public void Tell(SignedWord word)
    {
        for (int i = 0; i < all.Count; i++)
        {
            if (i != self)
            {
                all[i].Hear(word);
            }
        }
    }

    public void Offer(Hash256 last, Contribution vector)
    {
        for (int i = 0; i < all.Count; i++)
        {
            if (i != self)
            {
                all[i].Take(last, vector);
            }
        }
    }

    public Task<Block?> FetchAsync(int from, Hash256 block, CancellationToken cancellation) => Task.FromResult(all[from].Find(block));

    public Task<Block?> FetchBehindAsync(int from, Hash256 last, CancellationToken cancellation) => Task.FromResult(all[from].Behind(last));

    public Task<PassAnswer?> AskPassAsync(int issuer, Hash256 last, ReadOnlyMemory<byte> blinded, CancellationToken cancellation) =>
        all[issuer].AdmitAsync(self, last, blinded);
}
