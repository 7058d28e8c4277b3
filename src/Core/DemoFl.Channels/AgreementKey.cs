using System.Security.Cryptography;
using DemoFl.Channels.Curve;

namespace DemoFl.Channels;

/// <summary>
/// A fresh ECDH P-256 key: one per slot for the holder that offers it, one per answer for a party. Lives in memory only.
/// Thread-safe: agreements under one key take turns.
/// </summary>
internal sealed class AgreementKey : IDisposable
{
    /// <summary>The size of a public key: an uncompressed point, 0x04 || X || Y (SEC 1, section 2.3.3).</summary>
    public const int PublicKeySize = CurveKey.PointSize;

    /// <summary>The size of a transcript hash: SHA-256.</summary>
    public const int TranscriptHashSize = KeySchedule.TranscriptHashSize;

    private readonly Lock _gate = new();
    private readonly CurveKey _key;
    private bool _disposed;

    internal AgreementKey(CurveKey key) => _key = key;

    /// <summary>Makes a new random key.</summary>
    public static AgreementKey Create() => new(CurveKey.Create());

    /// <summary>The uncompressed point, 65 bytes.</summary>
    public ReadOnlyMemory<byte> PublicKey => _key.Point;

    /// <summary>Opens the pair channel with the owner of <paramref name="peerPublicKey"/>.</summary>
    /// <param name="peerPublicKey">The peer's <see cref="PublicKey"/>, from an untrusted source.</param>
    /// <param name="transcriptHash">
    /// 32 bytes: the hash of the offer and the answer. Ends that differ in one bit of it share no key, and notice at the first message.
    /// </param>
    /// <param name="role">This end; the peer takes the other.</param>
    /// <param name="firstRound">The first round that the channel serves; the same at both ends.</param>
    /// <param name="encapsulated">The ML-KEM secret, which the caller clears.</param>
    /// <exception cref="ArgumentException">
    /// The peer's key is malformed, not on the curve, or this very key; or the transcript hash is not 32 bytes; or the role is neither.
    /// </exception>
    public PairChannel Agree(
        ReadOnlySpan<byte> peerPublicKey, ReadOnlySpan<byte> transcriptHash, ChannelRole role, ulong firstRound,
        EncapsulatedSecret encapsulated)
    {
        if (transcriptHash.Length != TranscriptHashSize)
        {
            throw new ArgumentException(
                $"A transcript hash has {TranscriptHashSize} bytes, not {transcriptHash.Length}.", nameof(transcriptHash));
        }

        if (role is not (ChannelRole.Holder or ChannelRole.Party))
        {
            throw new ArgumentOutOfRangeException(nameof(role), role, "A channel's end is the holder or the party.");
        }

        // A reflected key would make this process its own peer.
        if (peerPublicKey.SequenceEqual(_key.Point))
        {
            throw new ArgumentException("The peer's key is this end's own key.", nameof(peerPublicKey));
        }

        Span<byte> secrets = stackalloc byte[CurveKey.CoordinateSize + EncapsulatedSecret.Size];
        try
        {
            Multiply(peerPublicKey, secrets);
            encapsulated.Bytes.CopyTo(secrets[CurveKey.CoordinateSize..]);
            return new PairChannel(secrets, transcriptHash, role, firstRound);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(secrets);
        }
    }

    /// <summary>Erases the private key. Channels agreed under it live on.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _key.Dispose();
        }
    }

    /// <summary>The type's name; nothing secret.</summary>
    public override string ToString() => "AgreementKey(redacted)";

    private void Multiply(ReadOnlySpan<byte> publicKey, Span<byte> secret)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (!_key.TryAgree(publicKey, secret))
            {
                throw new ArgumentException("The peer's key is not an uncompressed point on P-256.", nameof(publicKey));
            }
        }
    }
}
