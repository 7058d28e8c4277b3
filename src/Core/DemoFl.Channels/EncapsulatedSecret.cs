using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Kems;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Prng;
using Org.BouncyCastle.Security;

namespace DemoFl.Channels;

/// <summary>
/// An ML-KEM-768 shared secret (FIPS 203): the post-quantum half of the key agreement, which protects recorded traffic if ECDH is broken
/// later. Both ends pass it to <see cref="AgreementKey.Agree"/> and then dispose it.
/// </summary>
internal sealed class EncapsulatedSecret : IDisposable
{
    /// <summary>The size of a secret in bytes.</summary>
    public const int Size = 32;

    /// <summary>The size of a ciphertext in bytes.</summary>
    public const int CiphertextSize = 1088;

    // Pinned, so that the garbage collector leaves no copies behind.
    private readonly byte[] _bytes = GC.AllocateArray<byte>(Size, pinned: true);

    internal EncapsulatedSecret() { }

    internal Span<byte> Bytes => _bytes;

    /// <summary>Generates a shared secret and its ciphertext for the owner of a key.</summary>
    /// <param name="encapsulationKey">A <see cref="DecapsulationKey.EncapsulationKey"/>, from an untrusted source.</param>
    /// <exception cref="ArgumentException">The encapsulation key is invalid.</exception>
    public static (byte[] Ciphertext, EncapsulatedSecret Secret) Encapsulate(ReadOnlySpan<byte> encapsulationKey) =>
        Encapsulate(encapsulationKey, new SecureRandom(new CryptoApiRandomGenerator()));

    /// <inheritdoc cref="Encapsulate(ReadOnlySpan{byte})"/>
    internal static (byte[] Ciphertext, EncapsulatedSecret Secret) Encapsulate(ReadOnlySpan<byte> encapsulationKey, SecureRandom randomness)
    {
        var encapsulator = new MLKemEncapsulator(MLKemParameters.ml_kem_768);
        encapsulator.Init(
            new ParametersWithRandom(
                MLKemPublicKeyParameters.FromEncoding(MLKemParameters.ml_kem_768, encapsulationKey.ToArray()),
                randomness
            )
        );
        var ciphertext = new byte[CiphertextSize];
        var secret = new EncapsulatedSecret();
        encapsulator.Encapsulate(ciphertext, secret.Bytes);
        return (ciphertext, secret);
    }

    /// <summary>Clears the secret.</summary>
    public void Dispose() => CryptographicOperations.ZeroMemory(_bytes);

    /// <summary>The type's name; nothing secret.</summary>
    public override string ToString() => "EncapsulatedSecret(redacted)";
}
