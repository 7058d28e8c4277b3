using System.Security.Cryptography;

namespace DemoFl.Channels.Curve;

/// <summary>A private key on P-256, for ECDH. Not safe for concurrent use.</summary>
internal abstract class CurveKey : IDisposable
{
    public const int CoordinateSize = 32;

    /// <summary>An uncompressed point: 0x04 || X || Y (SEC 1, section 2.3.3).</summary>
    public const int PointSize = 1 + (2 * CoordinateSize);

    protected const byte Uncompressed = 0x04;

    /// <summary>The public key, uncompressed.</summary>
    public abstract byte[] Point { get; }

    /// <summary>A new random key, of the fastest kind that this machine has.</summary>
    public static CurveKey Create() => OpenSslCurveKey.IsSupported ? new OpenSslCurveKey() : new PlatformCurveKey(ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256));

    /// <summary>Writes the secret that it shares with the owner of a point: the X of their product.</summary>
    /// <param name="peer">From an untrusted source.</param>
    /// <param name="secret">Takes <see cref="CoordinateSize"/> bytes.</param>
    /// <returns>False where that is no uncompressed point on the curve. Every such point is a good key: P-256 has prime order, so there are no small subgroups.</returns>
    public bool TryAgree(ReadOnlySpan<byte> peer, Span<byte> secret) => peer is [Uncompressed, ..] && peer.Length == PointSize && TryMultiply(peer, secret[..CoordinateSize]);

    /// <summary>Erases the private key.</summary>
    public abstract void Dispose();

    /// <summary>As <see cref="TryAgree"/>, of what has the form of a point.</summary>
    protected abstract bool TryMultiply(ReadOnlySpan<byte> peer, Span<byte> secret);
}
