using System.Buffers.Binary;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>Salted hash commitment to an owner's rows. The salt prevents guessing attacks.</summary>
internal static class DataHash
{
    public static byte[] Of(ReadOnlySpan<byte> salt, PreparedRows rows)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(salt);
        Span<byte> bytes = stackalloc byte[sizeof(double)];
        foreach (double value in rows.Rows.SelectMany(r => r).Concat(rows.Labels))
        {
            BinaryPrimitives.WriteDoubleLittleEndian(bytes, value);
            hash.AppendData(bytes);
        }

        return hash.GetHashAndReset();
    }
}
