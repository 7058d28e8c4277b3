using System.Security.Cryptography;

namespace DemoFl.Channels.Curve;

/// <summary>Portable ECDH through the .NET class. Owns the key.</summary>
internal sealed class PlatformCurveKey(ECDiffieHellman key) : CurveKey
{
    private static readonly byte[] Prime = Convert.FromHexString("ffffffff00000001000000000000000000000000ffffffffffffffffffffffff");

    public override byte[] Point { get; } = Encoded(key.ExportParameters(includePrivateParameters: false).Q);

    public override void Dispose() => key.Dispose();

    protected override bool TryMultiply(ReadOnlySpan<byte> peer, Span<byte> secret)
    {
        // The platform would reduce a larger coordinate, and so accept a second encoding of a point.
        bool isReduced = IsBelowPrime(peer.Slice(1, CoordinateSize)) && IsBelowPrime(peer[^CoordinateSize..]);
        using var imported = isReduced ? TryImport(peer) : null;
        if (imported is null)
        {
            return false;
        }

        using var peerKey = imported.PublicKey;
        byte[] agreed = key.DeriveRawSecretAgreement(peerKey);
        agreed.CopyTo(secret);
        CryptographicOperations.ZeroMemory(agreed);
        return true;
    }

    private static bool IsBelowPrime(ReadOnlySpan<byte> coordinate) => coordinate.SequenceCompareTo(Prime) < 0;

    private static byte[] Encoded(ECPoint point) => [Uncompressed, .. point.X!, .. point.Y!];

    private static ECDiffieHellman? TryImport(ReadOnlySpan<byte> point)
    {
        try
        {
            return ECDiffieHellman.Create(
                new ECParameters
                {
                    Curve = ECCurve.NamedCurves.nistP256,
                    Q = new ECPoint { X = point.Slice(1, CoordinateSize).ToArray(), Y = point[(1 + CoordinateSize)..].ToArray() },
                }
            );
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            // Windows reports a point that is not on the curve as an unsupported curve.
            return null;
        }
    }
}
