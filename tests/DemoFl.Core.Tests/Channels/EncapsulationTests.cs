using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;

namespace DemoFl.Channels.Tests;

/// <summary>ML-KEM-768 against NIST's known-answer vectors, and the guarantees for keys and secrets.</summary>
public sealed class EncapsulationTests
{
    private readonly IReadOnlyList<IReadOnlyDictionary<string, byte[]>> _vectors = VectorFile.Read("ml-kem-768.vectors");

    [Fact]
    public void EncapsulationKey_OfNistsSeed_IsNists()
    {
        var key = MLKemPrivateKeyParameters.FromSeed(MLKemParameters.ml_kem_768, _vectors[0]["seed"]);
        using var known = new DecapsulationKey(key);

        Assert.Equal(_vectors[0]["encapsulation_key"], known.EncapsulationKey.ToArray());
        Assert.Equal(_vectors[0]["decapsulation_key"], key.GetEncoded());
    }

    [Fact]
    public void Encapsulate_WithNistsRandomness_GivesNistsCiphertextAndSecret()
    {
        var (ciphertext, secret) = EncapsulatedSecret.Encapsulate(_vectors[1]["encapsulation_key"], new Drawn(_vectors[1]["m"]));

        Assert.Equal(_vectors[1]["ciphertext"], ciphertext);
        Assert.Equal(_vectors[1]["secret"], secret.Bytes.ToArray());
    }

    [Theory]
    [InlineData("ciphertext", "secret")]
    [InlineData("altered", "altered_secret")]
    public void Decapsulate_NistsCiphertexts_GivesNistsSecrets(string ciphertext, string expected)
    {
        using var key = new DecapsulationKey(
            MLKemPrivateKeyParameters.FromEncoding(MLKemParameters.ml_kem_768, _vectors[2]["decapsulation_key"])
        );
        using var secret = key.Decapsulate(_vectors[2][ciphertext]);

        Assert.Equal(_vectors[2][expected], secret.Bytes.ToArray());
    }

    [Fact]
    public void Encapsulate_Twice_GivesTwoSecretsThatTheKeysOwnerHas()
    {
        using var key = DecapsulationKey.Create();
        var (first, one) = EncapsulatedSecret.Encapsulate(key.EncapsulationKey.Span);
        var (second, other) = EncapsulatedSecret.Encapsulate(key.EncapsulationKey.Span);
        using EncapsulatedSecret got = key.Decapsulate(first),
            gotOther = key.Decapsulate(second);

        Assert.Equal(one.Bytes.ToArray(), got.Bytes.ToArray());
        Assert.Equal(other.Bytes.ToArray(), gotOther.Bytes.ToArray());
        Assert.NotEqual(got.Bytes.ToArray(), gotOther.Bytes.ToArray());
    }

    /// <summary>FIPS 203, section 7.2: the length, and coefficients below the modulus.</summary>
    [Theory]
    [InlineData(0, 0)]
    [InlineData(DecapsulationKey.EncapsulationKeySize - 1, 0)]
    [InlineData(DecapsulationKey.EncapsulationKeySize + 1, 0)]
    [InlineData(DecapsulationKey.EncapsulationKeySize, 0xff)]
    public void Encapsulate_ToWhatIsNoKey_IsRefused(int size, byte value) =>
        Assert.ThrowsAny<ArgumentException>(() => EncapsulatedSecret.Encapsulate(Enumerable.Repeat(value, size).ToArray()));

    [Theory]
    [InlineData(0)]
    [InlineData(EncapsulatedSecret.CiphertextSize - 1)]
    [InlineData(EncapsulatedSecret.CiphertextSize + 1)]
    public void Decapsulate_OfAnotherLength_IsRefused(int size)
    {
        using var key = DecapsulationKey.Create();
        Assert.Throws<ArgumentException>(() => key.Decapsulate(new byte[size]));
    }

    [Fact]
    public void Dispose_Key_ClearsItAndGivesNoMoreSecrets()
    {
        var key = DecapsulationKey.Create();
        byte[][] held = [.. key.Held];
        Assert.Equal(2, held.Length);
        Assert.All(held, h => Assert.Contains(h, b => b != 0));

        key.Dispose();

        Assert.All(held, h => Assert.DoesNotContain(h, b => b != 0));
        Assert.Throws<ObjectDisposedException>(() => key.Decapsulate(new byte[EncapsulatedSecret.CiphertextSize]));
        Assert.Equal("DecapsulationKey(redacted)", key.ToString());
    }

    [Fact]
    public void Dispose_Secret_ClearsIt()
    {
        using var key = DecapsulationKey.Create();
        var secret = EncapsulatedSecret.Encapsulate(key.EncapsulationKey.Span).Secret;
        Assert.False(secret.Bytes.IndexOfAnyExcept((byte)0) < 0);

        secret.Dispose();

        Assert.True(secret.Bytes.IndexOfAnyExcept((byte)0) < 0);
        Assert.Equal("EncapsulatedSecret(redacted)", secret.ToString());
    }

    /// <summary>ECDH alone is not enough: with a different or missing ML-KEM secret, the two ends derive different keys.</summary>
    [Fact]
    public void Agree_WithAnotherEncapsulatedSecret_SharesNoKey()
    {
        using AgreementKey offered = AgreementKey.Create(),
            answered = AgreementKey.Create(),
            third = AgreementKey.Create();
        using var kem = DecapsulationKey.Create();
        var (ciphertext, secret) = EncapsulatedSecret.Encapsulate(kem.EncapsulationKey.Span);
        var other = EncapsulatedSecret.Encapsulate(kem.EncapsulationKey.Span).Secret;
        using var got = kem.Decapsulate(ciphertext);
        using var holder = offered.Agree(answered.PublicKey.Span, Pair.Transcript, ChannelRole.Holder, 7, got);
        var sealedByHolder = holder.Seal(7, "hello");

        Assert.Equal(OpenFailure.None, Opened(answered, secret));
        Assert.Equal(OpenFailure.NotAuthentic, Opened(answered, other));
        Assert.Equal(OpenFailure.NotAuthentic, Opened(third, secret));

        OpenFailure Opened(AgreementKey key, EncapsulatedSecret encapsulated)
        {
            using var party = key.Agree(offered.PublicKey.Span, Pair.Transcript, ChannelRole.Party, 7, encapsulated);
            return party.Open(7, sealedByHolder, out _);
        }
    }

    /// <summary>
    /// Against the platform's HKDF (RFC 5869): both secrets are the input, the transcript is the salt, and the suite is part of the info.
    /// </summary>
    [Fact]
    public void Root_OfBothSecrets_BindsTheSuite()
    {
        byte[] secrets = RandomNumberGenerator.GetBytes(64),
            chainKey = new byte[32];
        byte[] info = [.. "root"u8, 0, 0, 0, 0, 0, 0, 0, 7, .. "P256-MLKEM768-HKDF-SHA256-AES256GCM"u8];

        KeySchedule.Root(secrets, Pair.Transcript, 7, chainKey);

        Assert.Equal(HKDF.DeriveKey(HashAlgorithmName.SHA256, secrets, 32, Pair.Transcript, info), chainKey);
    }

    private sealed class Drawn(byte[] bytes) : SecureRandom(null)
    {
        public override void NextBytes(byte[] buf) => bytes.CopyTo(buf, 0);

        public override void NextBytes(byte[] buf, int off, int len) => bytes.AsSpan(0, len).CopyTo(buf.AsSpan(off));

        public override void NextBytes(Span<byte> buffer) => bytes.AsSpan(0, buffer.Length).CopyTo(buffer);
    }
}
