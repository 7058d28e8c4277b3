using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Parameters;
using BigInteger = Org.BouncyCastle.Math.BigInteger;

namespace DemoFl.Ledger;

/// <summary>RSA blind signer (RFC 9474, RSABSSA-SHA384-PSS-Deterministic) with a 2,048-bit key and exponent 65,537. Thread-safe.</summary>
internal sealed class BlindSigner
{
    /// <summary>Size of a public key and of a signature, in bytes.</summary>
    public const int Size = 256;

    private readonly RsaPrivateCrtKeyParameters _key;

    private BlindSigner(RSAParameters key)
    {
        PublicKey = key.Modulus!;
        var modulus = Number(key.Modulus);
        var publicExponent = Number(key.Exponent);
        var privateExponent = Number(key.D);
        var p = Number(key.P);
        var q = Number(key.Q);
        var dP = Number(key.DP);
        var dQ = Number(key.DQ);
        _key = new RsaPrivateCrtKeyParameters(modulus, publicExponent, privateExponent, p, q, dP, dQ, Number(key.InverseQ));
    }

    /// <summary>The modulus, 256 bytes.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Makes a new key, in memory only.</summary>
    public static BlindSigner Create()
    {
        using var key = RSA.Create(8 * Size);
        return new BlindSigner(key.ExportParameters(includePrivateParameters: true));
    }

    /// <summary>Signs the blinded message of a <see cref="BlindRequest"/>; null if it is out of range for this key.</summary>
    public byte[]? Sign(ReadOnlySpan<byte> blinded)
    {
        if (blinded.Length != Size || Number([.. blinded]).CompareTo(_key.Modulus) >= 0)
        {
            return null;
        }

        // This engine adds its own blinding against timing attacks.
        var engine = new RsaBlindedEngine();
        engine.Init(true, _key);
        return Padded(engine.ProcessBlock([.. blinded], 0, blinded.Length));
    }

    /// <summary>Verifies an RSA-PSS signature, blind or not.</summary>
    public static bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        if (publicKey.Length != Size || signature.Length != Size || publicKey[0] < 128 || publicKey[^1] % 2 == 0)
        {
            return false;
        }

        using var key = RSA.Create(new RSAParameters { Modulus = [.. publicKey], Exponent = [1, 0, 1] });
        return key.VerifyData(message, signature, HashAlgorithmName.SHA384, RSASignaturePadding.Pss);
    }

    /// <summary>Redacts the key.</summary>
    public override string ToString() => nameof(BlindSigner);

    internal static BigInteger Number(byte[]? bytes) => new(1, bytes!);

    internal static byte[] Padded(byte[] bytes) => [.. new byte[Size - bytes.Length], .. bytes];
}
