using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>An issuer's blind-signing key, valid for one block only.</summary>
/// <param name="Issuer">The issuer's party index.</param>
/// <param name="PublicKey">Public key of its <see cref="BlindSigner"/>.</param>
/// <param name="Signature">Signature by the issuer's identity key.</param>
internal sealed record RoundKey(int Issuer, ReadOnlyMemory<byte> PublicKey, ReadOnlyMemory<byte> Signature)
{
    private const string Domain = "ledger-round-key";

    /// <summary>Encoded size in bytes.</summary>
    public const int Size = sizeof(int) + BlindSigner.Size + Identity.Signature.Size;

    /// <summary>Certifies a key for the block after the given parent.</summary>
    internal static RoundKey Of(int issuer, ReadOnlyMemory<byte> publicKey, Hash256 last, IdentityKey key) =>
        new(issuer, publicKey, key.Sign(Domain, Statement(last, publicKey)));

    /// <summary>Whether the issuer certified this key for the block after the given parent.</summary>
    public bool IsGenuine(LedgerTerms terms, Hash256 last) =>
        Issuer >= 0
        && Issuer < terms.Holders.Length
        && Identity.Signature.Verify(terms.Holders[Issuer].Key.AsSpan(), Domain, Statement(last, PublicKey), Signature.Span);

    /// <summary>Canonical encoding.</summary>
    public byte[] ToBytes() => [.. BitConverter.GetBytes(Issuer), .. PublicKey.Span, .. Signature.Span];

    /// <summary>Parses <see cref="Size"/> bytes.</summary>
    public static RoundKey Read(ReadOnlySpan<byte> bytes)
    {
        int issuer = BitConverter.ToInt32(bytes);
        var publicKey = bytes.Slice(sizeof(int), BlindSigner.Size);
        var signature = bytes[^Identity.Signature.Size..];
        return new RoundKey(issuer, publicKey.ToArray(), signature.ToArray());
    }

    private static byte[] Statement(Hash256 last, ReadOnlyMemory<byte> publicKey) => [.. last.ToArray(), .. publicKey.Span];
}
