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

    /// <summary>Generates a key with the fastest available implementation.</summary>
    public static CurveKey Create() =>
        OpenSslCurveKey.IsSupported ? new OpenSslCurveKey() : new PlatformCurveKey(ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256));

    /// <summary>Computes the ECDH shared secret: the X coordinate of the peer's point times the private key.</summary>
    /// <param name="peer">The peer's public key; untrusted.</param>
    /// <param name="secret">Receives <see cref="CoordinateSize"/> bytes.</param>
    /// <returns>
    /// False if the input is not an uncompressed point on the curve. No further check is needed: P-256 has prime order, so there are no
    /// small subgroups.
    /// </returns>
    public bool TryAgree(ReadOnlySpan<byte> peer, Span<byte> secret) =>
        peer is [Uncompressed, ..] && peer.Length == PointSize && TryMultiply(peer, secret[..CoordinateSize]);

    /// <summary>Erases the private key.</summary>
    public abstract void Dispose();

    /// <summary>Implements <see cref="TryAgree"/> for input whose length and prefix are already checked.</summary>
    protected abstract bool TryMultiply(ReadOnlySpan<byte> peer, Span<byte> secret);
}
