using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>
/// Judges TLS certificates by their key alone, as RFC 7250 does with raw public keys: names, dates and issuers say nothing here, since whoever
/// finishes the handshake has the private key. Thread-safe.
/// </summary>
internal sealed class PinnedKeys
{
    private volatile Dictionary<string, ReadOnlyMemory<byte>> _keys;

    /// <param name="publicKeys">The keys that are let in, encoded (<see cref="IdentityPublicKey"/>).</param>
    /// <exception cref="ArgumentException">One is not a public key in the accepted encoding, or is there twice.</exception>
    public PinnedKeys(IEnumerable<ReadOnlyMemory<byte>> publicKeys) => _keys = Index(publicKeys);

    /// <summary>Admits these keys from now on, and no others.</summary>
    /// <exception cref="ArgumentException">As for the constructor; nothing has changed.</exception>
    public void Replace(IEnumerable<ReadOnlyMemory<byte>> publicKeys) => _keys = Index(publicKeys);

    private static Dictionary<string, ReadOnlyMemory<byte>> Index(IEnumerable<ReadOnlyMemory<byte>> publicKeys) => publicKeys.ToDictionary(
        key => IdentityPublicKey.IsValid(key.Span)
            ? Convert.ToHexString(key.Span)
            : throw new ArgumentException("Not a P-256 public key in the accepted encoding.", nameof(publicKeys)),
        StringComparer.Ordinal);

    /// <summary>Whether a certificate holds one of the keys, and which. Never throws.</summary>
    /// <param name="certificate">What the other end of a TLS connection has shown; null for nothing. It may be malformed.</param>
    /// <param name="publicKey">The encoded key; empty when it is none of them.</param>
    public bool TryFind(X509Certificate2? certificate, out ReadOnlyMemory<byte> publicKey)
    {
        publicKey = default;
        try
        {
            return certificate is not null
                && _keys.TryGetValue(Convert.ToHexString(certificate.PublicKey.ExportSubjectPublicKeyInfo()), out publicKey);
        }
        catch (CryptographicException)
        {
            // The platform decodes a certificate piece by piece as it is asked, so damage shows up late.
            return false;
        }
    }
}
