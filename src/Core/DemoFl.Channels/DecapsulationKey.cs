using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Kems;
using Org.BouncyCastle.Crypto.Parameters;

namespace DemoFl.Channels;

/// <summary>
/// An ephemeral ML-KEM-768 private key (FIPS 203) of the side that offers keys, used for all responders. Held only in memory. Thread-safe:
/// decapsulations are serialised.
/// </summary>
/// <remarks>
/// Always uses BouncyCastle, so that every node runs the tested code; the platform supports ML-KEM only with the newest system libraries.
/// The key is cleared on disposal, but the library's temporary heap buffers are not.
/// </remarks>
internal sealed class DecapsulationKey : IDisposable
{
    /// <summary>The size of an encapsulation key.</summary>
    public const int EncapsulationKeySize = 1184;

    private const int SeedSize = 64;

    private readonly Lock _gate = new();
    private readonly MLKemPrivateKeyParameters _key;
    private readonly MLKemDecapsulator _decapsulator = new(MLKemParameters.ml_kem_768);
    private readonly byte[] _encapsulationKey;
    private bool _disposed;

    internal DecapsulationKey(MLKemPrivateKeyParameters key)
    {
        _key = key;
        _encapsulationKey = key.GetPublicKeyEncoded();
        _decapsulator.Init(key);
    }

    /// <summary>Makes a new random key.</summary>
    public static DecapsulationKey Create()
    {
        byte[] seed = RandomNumberGenerator.GetBytes(SeedSize);
        try
        {
            return new DecapsulationKey(MLKemPrivateKeyParameters.FromSeed(MLKemParameters.ml_kem_768, seed));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(seed);
        }
    }

    /// <summary>The public key, to which peers encapsulate secrets.</summary>
    public ReadOnlyMemory<byte> EncapsulationKey => _encapsulationKey;

    /// <summary>The private bytes themselves, so that a test can see them cleared.</summary>
    internal IEnumerable<byte[]> Held => new[] { SeedOf(_key), EncodingOf(_key) }.OfType<byte[]>();

    /// <summary>Recovers the shared secret. A tampered ciphertext yields an unrelated secret (implicit rejection).</summary>
    /// <param name="ciphertext">The peer's ciphertext; untrusted.</param>
    /// <exception cref="ArgumentException">The length is not <see cref="EncapsulatedSecret.CiphertextSize"/>.</exception>
    public EncapsulatedSecret Decapsulate(ReadOnlySpan<byte> ciphertext)
    {
        if (ciphertext.Length != EncapsulatedSecret.CiphertextSize)
        {
            throw new ArgumentException(
                $"An encapsulated secret has {EncapsulatedSecret.CiphertextSize} bytes, not {ciphertext.Length}.",
                nameof(ciphertext)
            );
        }

        var secret = new EncapsulatedSecret();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            _decapsulator.Decapsulate(ciphertext, secret.Bytes);
        }

        return secret;
    }

    /// <summary>Erases the key.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            foreach (byte[] held in Held)
            {
                CryptographicOperations.ZeroMemory(held);
            }
        }
    }

    /// <summary>The type's name; nothing secret.</summary>
    public override string ToString() => "DecapsulationKey(redacted)";

    // The library has no way to erase a key.
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_seed")]
    private static extern ref byte[]? SeedOf(MLKemPrivateKeyParameters key);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_encoding")]
    private static extern ref byte[] EncodingOf(MLKemPrivateKeyParameters key);
}
