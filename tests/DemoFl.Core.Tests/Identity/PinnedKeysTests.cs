using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity.Tests;

public sealed class PinnedKeysTests : IDisposable
{
    private readonly ECDsa _alice = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly byte[] _aliceKey;
    private readonly PinnedKeys _pinned;

    public PinnedKeysTests()
    {
        _aliceKey = _alice.ExportSubjectPublicKeyInfo();
        _pinned = new PinnedKeys([Samples.NewPublicKey(), _aliceKey]);
    }

    [Fact]
    public void TryFind_CertificateOfAPinnedKey_TellsWhich()
    {
        using X509Certificate2 certificate = Certificate(_aliceKey);
        Assert.True(_pinned.TryFind(certificate, out ReadOnlyMemory<byte> found));
        Assert.Equal(_aliceKey, found.ToArray());
    }

    [Fact]
    public void TryFind_NoCertificateOrAnotherKey_FindsNothing()
    {
        using var otherCurve = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        using var rsa = RSA.Create(2048);
        X509Certificate2?[] others =
        [
            null, Certificate(Samples.NewPublicKey()), Certificate(otherCurve.ExportSubjectPublicKeyInfo()), Certificate(rsa.ExportSubjectPublicKeyInfo()),
        ];
        Assert.All(others, AssertNotFound);
    }

    /// <summary>The same key, said in other words: it would have another id.</summary>
    [Fact]
    public void TryFind_OtherEncodingsOfAPinnedKey_FindsNothing()
    {
        ECParameters point = _alice.ExportParameters(includePrivateParameters: false);
        using var explicitCurve = ECDsa.Create(_alice.ExportExplicitParameters(includePrivateParameters: false));
        byte[] compressed = [(byte)(2 + (point.Q.Y![^1] & 1)), .. point.Q.X!];
        var named = PublicKey.CreateFromSubjectPublicKeyInfo(_aliceKey, out _);
        AssertNotFound(Certificate(explicitCurve.ExportSubjectPublicKeyInfo()));
        AssertNotFound(Certificate(new PublicKey(named.Oid, named.EncodedParameters!, new AsnEncodedData(named.Oid, compressed))));
    }

    /// <summary>Whatever else an altered certificate says, it is judged by its point on the curve, and that is altered or not.</summary>
    [Fact]
    public void TryFind_AlteredCertificate_NeverThrowsNorTakesAnotherKeyForAPinnedOne()
    {
        using X509Certificate2 certificate = Certificate(_aliceKey);
        byte[] whole = certificate.RawData;
        const int PointSize = 64;
        int point = whole.AsSpan().IndexOf(_aliceKey.AsSpan()[^PointSize..]);
        for (int index = 0; index < whole.Length; index++)
        {
            foreach (byte mask in (byte[])[0x01, 0x80, 0xFF])
            {
                byte[] altered = [.. whole];
                altered[index] ^= mask;
                using X509Certificate2? loaded = TryLoad(altered);
                bool isAnotherKey = index >= point && index < point + PointSize;
                Assert.False(_pinned.TryFind(loaded, out _) && isAnotherKey, $"Byte {index} is altered, and the key is found.");
            }
        }
    }

    [Fact]
    public void TryFind_CertificateThatIsGone_FindsNothing()
    {
        X509Certificate2 certificate = Certificate(_aliceKey);
        certificate.Dispose();
        AssertNotFound(certificate);
    }

    [Fact]
    public void PinnedKeys_OfWhatIsNoKeyOrThereTwice_Throws()
    {
        Assert.Throws<ArgumentException>("publicKeys", () => new PinnedKeys([_aliceKey.AsMemory(1)]));
        Assert.Throws<ArgumentException>(() => new PinnedKeys([_aliceKey, _aliceKey.ToArray()]));
    }

    public void Dispose() => _alice.Dispose();

    private static X509Certificate2? TryLoad(byte[] der)
    {
        try
        {
            return X509CertificateLoader.LoadCertificate(der);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private void AssertNotFound(X509Certificate2? certificate)
    {
        Assert.False(_pinned.TryFind(certificate, out ReadOnlyMemory<byte> found));
        Assert.True(found.IsEmpty);
        certificate?.Dispose();
    }

    private X509Certificate2 Certificate(byte[] publicKey) => Certificate(PublicKey.CreateFromSubjectPublicKeyInfo(publicKey, out _));

    /// <summary>A certificate of any key, signed by a pinned one, which is not asked.</summary>
    private X509Certificate2 Certificate(PublicKey publicKey)
    {
        var name = new X500DistinguishedName("CN=alice");
        return new CertificateRequest(name, publicKey, HashAlgorithmName.SHA256).Create(
            name, X509SignatureGenerator.CreateForECDsa(_alice), Samples.Now, Samples.Now + TimeSpan.FromDays(1), [1, 2, 3, 4]);
    }
}
