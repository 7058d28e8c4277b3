using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using BigInteger = Org.BouncyCastle.Math.BigInteger;

namespace DemoFl.Ledger;

/// <summary>Client side of an RSA blind signature: blinds a message and unblinds the response.</summary>
internal sealed class BlindRequest
{
    private const int SaltBytes = 48;

    private readonly byte[] _publicKey;
    private readonly byte[] _message;
    private readonly RsaBlindingParameters _blinding;

    /// <param name="publicKey">Public key of a <see cref="BlindSigner"/>.</param>
    /// <param name="message">The message to sign, which must be unguessable.</param>
    public BlindRequest(ReadOnlyMemory<byte> publicKey, byte[] message)
        : this(publicKey, message, Drawn(publicKey), salt: null) { }

    internal BlindRequest(ReadOnlyMemory<byte> publicKey, byte[] message, BigInteger factor, byte[]? salt)
    {
        _publicKey = publicKey.ToArray();
        _message = message;
        _blinding = new RsaBlindingParameters(KeyOf(publicKey), factor);
        var signer = salt is null
            ? new PssSigner(new RsaBlindingEngine(), new Sha384Digest(), SaltBytes)
            : new PssSigner(new RsaBlindingEngine(), new Sha384Digest(), salt);
        signer.Init(true, _blinding);
        signer.BlockUpdate(message, 0, message.Length);
        Blinded = Padded(signer.GenerateSignature());
    }

    /// <summary>The blinded message, whose distribution is independent of the message.</summary>
    public ReadOnlyMemory<byte> Blinded { get; }

    /// <summary>Unblinds the response into a signature that the signer cannot link to this request; null if it does not verify.</summary>
    public byte[]? Open(ReadOnlySpan<byte> answer)
    {
        if (answer.Length != Blinded.Length)
        {
            return null;
        }

        var engine = new RsaBlindingEngine();
        engine.Init(false, _blinding);
        byte[] signature = Padded(engine.ProcessBlock([.. answer], 0, answer.Length));
        return BlindSigner.Verify(_publicKey, _message, signature) ? signature : null;
    }

    /// <summary>Redacts the message and blinding factor.</summary>
    public override string ToString() => nameof(BlindRequest);

    private static BigInteger Drawn(ReadOnlyMemory<byte> publicKey)
    {
        var generator = new RsaBlindingFactorGenerator();
        generator.Init(KeyOf(publicKey));
        return generator.GenerateBlindingFactor();
    }

    private static RsaKeyParameters KeyOf(ReadOnlyMemory<byte> publicKey) =>
        new(false, BlindSigner.Number(publicKey.ToArray()), BigInteger.ValueOf(65_537));

    private byte[] Padded(byte[] bytes) => [.. new byte[_publicKey.Length - bytes.Length], .. bytes];
}
