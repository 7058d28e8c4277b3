using System.Buffers.Binary;
using System.Security.Cryptography;

namespace DemoFl.Privacy;

/// <summary>
/// The signed position of a disclosure log. Other nodes keep the latest, so that a log restored from an older backup can detect the
/// rollback.
/// </summary>
/// <param name="Book">The log's public key as SubjectPublicKeyInfo, which identifies it.</param>
/// <param name="Entries">The number of entries.</param>
/// <param name="Mark">The last entry's random nonce, which distinguishes diverged copies.</param>
/// <param name="Signature">ECDSA on P-256 with SHA-256, r || s.</param>
internal sealed record BookHead(ReadOnlyMemory<byte> Book, int Entries, ulong Mark, ReadOnlyMemory<byte> Signature)
{
    /// <summary>The length of <see cref="Book"/>.</summary>
    public const int BookBytes = 91;

    /// <summary>The length of <see cref="Signature"/>.</summary>
    public const int SignatureBytes = 64;

    private static ReadOnlySpan<byte> Domain => "demofl/v1/book-head"u8;

    /// <summary>Verifies the signature. Never throws, even on malformed input.</summary>
    public bool IsGenuine()
    {
        if (Book.Length != BookBytes || Signature.Length != SignatureBytes || Entries < 0)
        {
            return false;
        }

        using var key = ECDsa.Create();
        try
        {
            key.ImportSubjectPublicKeyInfo(Book.Span, out int read);
            return read == BookBytes && key.VerifyData(Statement(Entries, Mark), Signature.Span, HashAlgorithmName.SHA256);
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            // Windows reports a point that is not on the curve as an unsupported curve.
            return false;
        }
    }

    internal static BookHead Sign(ReadOnlySpan<byte> signer, int entries, ulong mark)
    {
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(signer, out _);
        return new BookHead(
            key.ExportSubjectPublicKeyInfo(),
            entries,
            mark,
            key.SignData(Statement(entries, mark), HashAlgorithmName.SHA256)
        );
    }

    private static byte[] Statement(int entries, ulong mark)
    {
        byte[] statement = new byte[Domain.Length + sizeof(int) + sizeof(ulong)];
        Domain.CopyTo(statement);
        BinaryPrimitives.WriteInt32BigEndian(statement.AsSpan(Domain.Length), entries);
        BinaryPrimitives.WriteUInt64BigEndian(statement.AsSpan(Domain.Length + sizeof(int)), mark);
        return statement;
    }
}
