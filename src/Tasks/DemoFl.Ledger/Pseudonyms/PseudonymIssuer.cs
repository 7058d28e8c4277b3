using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Pseudonym issuer: gives one blind signature per party and block. Thread-safe.</summary>
/// <param name="holder">The issuing party.</param>
internal sealed class PseudonymIssuer(Holder holder)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, (byte[] Asked, byte[] Answer)> _given = [];
    private Task<BlindSigner>? _next;
    private (Hash256 Last, Task<(BlindSigner Signer, RoundKey Key)> Key)? _open;

    /// <summary>
    /// Returns the next block's issuer key and the blind signature. The signature is empty if the requester already has one for another
    /// message.
    /// </summary>
    /// <param name="to">The requester's party index.</param>
    /// <param name="last">The last block.</param>
    /// <param name="blinded">The blinded message; empty to request only the key.</param>
    public async Task<PassAnswer> AnswerAsync(int to, Hash256 last, ReadOnlyMemory<byte> blinded)
    {
        var (signer, key) = await KeyFor(last);
        if (blinded.IsEmpty)
        {
            return new PassAnswer(key, default);
        }

        lock (_gate)
        {
            if (_open?.Last == last && !_given.ContainsKey(to) && signer.Sign(blinded.Span) is { } answer)
            {
                _given.Add(to, (blinded.ToArray(), answer));
            }

            return new PassAnswer(
                key,
                _given.TryGetValue(to, out var given) && blinded.Span.SequenceEqual(given.Asked) ? given.Answer : default
            );
        }
    }

    private Task<(BlindSigner Signer, RoundKey Key)> KeyFor(Hash256 last)
    {
        lock (_gate)
        {
            if (_open?.Last != last)
            {
                _given.Clear();
                _open = (last, SignedAsync(last, _next ?? Task.Run(BlindSigner.Create)));

                // Key generation takes about 100 ms, so prepare the next key now.
                _next = Task.Run(BlindSigner.Create);
            }

            return _open!.Value.Key;
        }
    }

    private async Task<(BlindSigner Signer, RoundKey Key)> SignedAsync(Hash256 last, Task<BlindSigner> making)
    {
        var signer = await making;
        return (signer, holder.Sign(last, signer.PublicKey));
    }
}

/// <summary>An issuer's response to a pseudonym request.</summary>
/// <param name="Key">Its key for the block.</param>
/// <param name="Signature">The blind signature; empty if none was requested or it was refused.</param>
internal sealed record PassAnswer(RoundKey Key, ReadOnlyMemory<byte> Signature)
{
    /// <summary>Canonical encoding.</summary>
    public byte[] ToBytes() => [.. Key.ToBytes(), .. Signature.Span];

    /// <summary>Parses a response; null if it is malformed.</summary>
    public static PassAnswer? Read(byte[] bytes) =>
        bytes.Length is RoundKey.Size or RoundKey.Size + BlindSigner.Size
            ? new PassAnswer(RoundKey.Read(bytes.AsSpan(0, RoundKey.Size)), bytes.AsMemory(RoundKey.Size))
            : null;
}
