using System.Buffers.Binary;

namespace DemoFl.Tables;

/// <summary>A position in a decompressed page. Reading beyond its end throws <see cref="ArgumentOutOfRangeException"/>.</summary>
internal sealed class PageCursor(ArraySegment<byte> bytes)
{
    private int _at;

    public ArraySegment<byte> Rest => bytes[_at..];

    public static long ZigZag(long value) => (value >>> 1) ^ -(value & 1);

    /// <summary>Gets one of several bit-packed integers, which are stored least significant bit first.</summary>
    public static long Unpack(ReadOnlySpan<byte> packed, long index, int bitWidth)
    {
        long value = 0;
        for (int done = 0; done < bitWidth; )
        {
            long bit = (index * bitWidth) + done;
            int offset = (int)(bit & 7),
                count = Math.Min(8 - offset, bitWidth - done);
            int unread = packed[(int)(bit >> 3)] >> offset;
            int mask = (1 << count) - 1;
            value |= (long)(unread & mask) << done;
            done += count;
        }

        return value;
    }

    public byte Byte() => bytes[_at++];

    public ArraySegment<byte> Take(int count)
    {
        _at += count;
        return bytes.Slice(_at - count, count);
    }

    /// <summary>Takes bytes that follow their 32-bit length.</summary>
    public ArraySegment<byte> TakePrefixed() => Take(BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int))));

    /// <summary>Takes bit-packed integers. Some writers omit the padding at the end of a page.</summary>
    public ArraySegment<byte> TakePacked(long count, int bitWidth)
    {
        long paddedBytes = checked(count * bitWidth) / 8;
        return Take((int)Math.Min(paddedBytes, bytes.Count - _at));
    }

    /// <summary>Reads an unsigned LEB128 integer.</summary>
    public long Varint()
    {
        long value = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = Byte();
            value |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }
    }
}
