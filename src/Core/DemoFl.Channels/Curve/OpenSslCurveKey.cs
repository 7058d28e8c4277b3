using System.Security.Cryptography;

namespace DemoFl.Channels.Curve;

/// <summary>
/// ECDH by direct calls to the runtime's OpenSSL. <see cref="ECDiffieHellman"/> takes three times as long (200 µs beside 70), mostly for
/// repeated subgroup checks, which are redundant on P-256. Here the peer's point is checked once to be in range and on the curve: the
/// partial validation of NIST SP 800-56A, section 5.6.2.3.4.
/// </summary>
internal sealed class OpenSslCurveKey : CurveKey
{
    /// <summary>The domain parameters of P-256.</summary>
    private static readonly Lazy<Evp.Key> P256 = new(() =>
    {
        using var context = Evp.NewContext(library: 0, "EC", properties: 0);
        Require(!context.IsInvalid && Evp.BeginParameters(context) > 0 && Evp.SetCurve(context, "P-256") > 0);
        return Generated(context);
    });

    private readonly Evp.Key _key;

    public OpenSslCurveKey()
    {
        using var context = Evp.NewContext(P256.Value, engine: 0);
        Require(!context.IsInvalid && Evp.BeginKey(context) > 0);
        _key = Generated(context);
        Require(Evp.Get(_key, "encoded-pub-key", Point, PointSize, out nuint length) > 0 && length == PointSize);
    }

    public static bool IsSupported => Evp.IsThere;

    public override byte[] Point { get; } = new byte[PointSize];

    public override void Dispose() => _key.Dispose();

    protected override bool TryMultiply(ReadOnlySpan<byte> peer, Span<byte> secret)
    {
        using var peerKey = Evp.NewKey();
        Require(!peerKey.IsInvalid && Evp.CopyParameters(peerKey, P256.Value) > 0);
        if (Evp.SetCheckedPoint(peerKey, peer, (nuint)peer.Length) <= 0)
        {
            Evp.ClearErrors();
            return false;
        }

        using var context = Evp.NewContext(_key, engine: 0);
        nuint length = (nuint)secret.Length;
        Require(!context.IsInvalid && Evp.BeginAgreement(context) > 0 && Evp.SetPeer(context, peerKey, checkAgain: 0) > 0);
        Require(Evp.Agree(context, secret, ref length) > 0 && length == CoordinateSize);
        return true;
    }

    private static Evp.Key Generated(Evp.Context context)
    {
        nint key = 0;
        Require(Evp.Generate(context, ref key) > 0);
        return new Evp.Key(key);
    }

    private static void Require(bool isDone)
    {
        if (!isDone)
        {
            Evp.ClearErrors();
            throw new CryptographicException("OpenSSL could not do ECDH on P-256.");
        }
    }
}
