using System.Numerics;

namespace DemoFl.Coordinator.Storage;

/// <summary>CRC-32C (RFC 3720, section 12.1): every error within 32 bits that follow one another changes it.</summary>
internal static class Checksum
{
    /// <param name="bytes">The content, or its next part.</param>
    /// <param name="earlier">The checksum of the parts before it.</param>
    public static uint Crc32C(ReadOnlySpan<byte> bytes, uint earlier = 0)
    {
        uint crc = ~earlier;
        foreach (byte value in bytes)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return ~crc;
    }
}
