using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace DemoFl.Learning;

/// <summary>Keyed 64-bit hashes of 64-bit numbers: AES as a pseudorandom function, with half of each block kept.</summary>
internal static class KeyedHashes
{
    public const int KeyBytes = 16;

    private const int BatchSize = 4_096;

    public static byte[] NewKey() => RandomNumberGenerator.GetBytes(KeyBytes);

    public static ulong[] Of(byte[] key, ReadOnlySpan<ulong> numbers)
    {
        using var aes = Aes.Create();
        aes.Key = key;
        ulong[] hashes = new ulong[numbers.Length];
        var blocks = new UInt128[Math.Min(BatchSize, numbers.Length)];
        var bytes = MemoryMarshal.AsBytes(blocks.AsSpan());
        for (int first = 0; first < numbers.Length; first += BatchSize)
        {
            int count = Math.Min(BatchSize, numbers.Length - first);
            for (int i = 0; i < count; i++)
            {
                blocks[i] = numbers[first + i];
            }

            aes.EncryptEcb(bytes, bytes, PaddingMode.None);
            for (int i = 0; i < count; i++)
            {
                hashes[first + i] = (ulong)blocks[i];
            }
        }

        return hashes;
    }
}
