using System.Buffers.Binary;
using System.Security.Cryptography;

namespace DemoFl.Privacy;

/// <summary>A pseudorandom byte stream determined by a key and a context: HMAC-SHA-256 in counter mode. Not thread-safe.</summary>
/// <param name="key">32 random bytes.</param>
/// <param name="place">The context, for domain separation.</param>
internal sealed class KeyedBytes(byte[] key, ReadOnlySpan<byte> place)
{
    private readonly byte[] _message = [.. place, 0, 0, 0, 0];
    private uint _blocks;

    /// <summary>Fills a buffer with the next bytes.</summary>
    public void Fill(Span<byte> bytes)
    {
        Span<byte> block = stackalloc byte[HMACSHA256.HashSizeInBytes];
        while (!bytes.IsEmpty)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(_message.AsSpan(_message.Length - sizeof(uint)), _blocks++);
            HMACSHA256.HashData(key, _message, block);
            int length = Math.Min(block.Length, bytes.Length);
            block[..length].CopyTo(bytes);
            bytes = bytes[length..];
        }
    }
}
