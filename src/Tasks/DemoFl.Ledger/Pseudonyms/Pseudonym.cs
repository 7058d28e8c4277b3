using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>A party's identity in one block: a fresh key with a blind-signed token, which the issuer cannot link to the party.</summary>
/// <param name="Round">The issuer key that admitted it.</param>
/// <param name="Key">Public key that verifies the contribution.</param>
/// <param name="Token">The issuer key's signature of that public key.</param>
internal sealed record Pseudonym(RoundKey Round, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Token)
{
    /// <summary>Encoded size in bytes.</summary>
    public const int Size = RoundKey.Size + IdentityPublicKey.Size + BlindSigner.Size;

    /// <summary>Display name and sort key within a block. A damaged key has one too, by which its rejection names it.</summary>
    public string Name => Convert.ToHexStringLower(SHA256.HashData(Key.Span).AsSpan(0, 8));

    /// <summary>Whether a party has admitted it to the block after the given parent.</summary>
    public bool IsAdmitted(LedgerTerms terms, Hash256 last) =>
        Round.IsGenuine(terms, last) && BlindSigner.Verify(Round.PublicKey.Span, Key.Span, Token.Span);

    /// <summary>Canonical encoding.</summary>
    public byte[] ToBytes() => [.. Round.ToBytes(), .. Key.Span, .. Token.Span];

    /// <summary>Parses <see cref="Size"/> bytes.</summary>
    public static Pseudonym Read(ReadOnlySpan<byte> bytes) =>
        new(
            RoundKey.Read(bytes[..RoundKey.Size]),
            bytes.Slice(RoundKey.Size, IdentityPublicKey.Size).ToArray(),
            bytes[^BlindSigner.Size..].ToArray()
        );
}
