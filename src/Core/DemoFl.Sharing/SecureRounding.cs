using System.Security.Cryptography;
using DemoFl.Sharing.Prg;

namespace DemoFl.Sharing;

/// <summary>
/// The rounding bits of a real run: AES-128-CTR under a key drawn from the operating system, fresh for each instance.
/// Not safe for concurrent use.
/// </summary>
internal sealed class SecureRounding : IRoundingSource, IDisposable
{
    private readonly AesCtr _stream;

    /// <summary>Draws a fresh key.</summary>
    public SecureRounding()
    {
        Span<byte> key = stackalloc byte[AesCtr.KeySize];
        RoundRandomness.Open()(key);
        _stream = AesCtr.Create(key);
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Repeats the stream of a seed. It is no secret from anyone who knows the seed.</summary>
    internal SecureRounding(ReadOnlySpan<byte> seed) => _stream = AesCtr.Create(SHA256.HashData(seed).AsSpan(0, AesCtr.KeySize));

    /// <inheritdoc/>
    /// <exception cref="ObjectDisposedException">The instance was disposed.</exception>
    public void Fill(Span<byte> bytes) => _stream.Fill(bytes);

    /// <summary>Clears the key.</summary>
    public void Dispose() => _stream.Dispose();
}
