using System.Security.Cryptography;
using DemoFl.Channels;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Baseline for a party's key agreement with a leader: only the OpenSSL and BouncyCastle operations.</summary>
internal sealed class BareKeys : IDisposable
{
    private static readonly byte[] Word = new byte[64];

    private readonly ECDsa _own = ECDsa.Create(ECCurve.NamedCurves.nistP256),
        _leader = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly AgreementKey _offered = AgreementKey.Create();
    private readonly byte[] _identity,
        _encapsulation,
        _signature;

    public BareKeys()
    {
        var generator = new Org.BouncyCastle.Crypto.Generators.MLKemKeyPairGenerator();
        generator.Init(new MLKemKeyGenerationParameters(new SecureRandom(), MLKemParameters.ml_kem_768));
        _encapsulation = ((MLKemPublicKeyParameters)generator.GenerateKeyPair().Public).GetEncoded();
        _identity = _leader.ExportSubjectPublicKeyInfo();
        _signature = _leader.SignData(Word, HashAlgorithmName.SHA256);
    }

    /// <summary>Signs the server's challenge.</summary>
    public void Prove() => _own.SignData(Word, HashAlgorithmName.SHA256);

    /// <summary>Verifies a key offer, answers with ECDH and ML-KEM, and signs the answer.</summary>
    public void Answer()
    {
        using var identity = ECDsa.Create();
        identity.ImportSubjectPublicKeyInfo(_identity, out _);
        if (!identity.VerifyData(Word, _signature, HashAlgorithmName.SHA256))
            throw new InvalidDataException("A signature is none.");

        using var fresh = AgreementKey.Create();
        using var secret = EncapsulatedSecret.Encapsulate(_encapsulation).Secret;
        var transcript = Word.AsSpan(0, AgreementKey.TranscriptHashSize);
        fresh.Agree(_offered.PublicKey.Span, transcript, ChannelRole.Party, firstRound: 1, secret).Dispose();
        _own.SignData(Word, HashAlgorithmName.SHA256);
    }

    public void Dispose()
    {
        _own.Dispose();
        _leader.Dispose();
        _offered.Dispose();
    }
}
