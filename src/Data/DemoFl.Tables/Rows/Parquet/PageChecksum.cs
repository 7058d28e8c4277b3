namespace DemoFl.Tables;

/// <summary>The CRC-32 of gzip (RFC 1952, section 8), which a Parquet page header may hold for the page's stored bytes.</summary>
internal static class PageChecksum
{
    private const uint Polynomial = 0xEDB88320;

    private static readonly uint[] Remainders = [.. Enumerable.Range(0, 256).Select(value => RemainderOf((uint)value))];

    /// <summary>Computes the checksum of the next bytes, and leaves the stream's position unchanged.</summary>
    public static uint Peek(Stream file, int count)
    {
        long start = file.Position;
        uint crc = uint.MaxValue;
        Span<byte> buffer = stackalloc byte[16 * 1024];
        for (int left = count; left > 0; left -= buffer.Length)
        {
            var block = buffer[..Math.Min(left, buffer.Length)];
            file.ReadExactly(block);
            foreach (byte value in block)
            {
                crc = Remainders[(byte)(crc ^ value)] ^ (crc >> 8);
            }
        }

        file.Position = start;
        return ~crc;
    }

    private static uint RemainderOf(uint value)
    {
        for (int bit = 0; bit < 8; bit++)
        {
            value = (value >> 1) ^ ((value & 1) * Polynomial);
        }

        return value;
    }
}
