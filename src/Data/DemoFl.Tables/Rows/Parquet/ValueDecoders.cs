using System.Buffers.Binary;
using Parquet;
using Parquet.Meta;
using Decoder = System.Func<System.ArraySegment<byte>>;
using Encoding = Parquet.Meta.Encoding;
using Type = Parquet.Meta.Type;

namespace DemoFl.Tables;

/// <summary>
/// Parquet's value encodings. Each call of a decoder returns the next value's plain bytes (one byte for a boolean), which stay valid
/// until the next call; those of PLAIN stay valid as long as the page.
/// </summary>
internal static class ValueDecoders
{
    private static readonly byte[][] Booleans =
    [
        [0],
        [1],
    ];

    public static Decoder Open(Encoding encoding, SchemaElement field, PageCursor data, List<ArraySegment<byte>> dictionary) =>
        (encoding, field.Type) switch
        {
            (Encoding.PLAIN, Type.BOOLEAN) => PlainBooleans(data.Rest),
            (Encoding.PLAIN, Type.BYTE_ARRAY) => data.TakePrefixed,
            (Encoding.PLAIN, _) => Plain(data, WidthOf(field)),
            (Encoding.PLAIN_DICTIONARY or Encoding.RLE_DICTIONARY, _) => Dictionary(new HybridDecoder(data, data.Byte()), dictionary),
            (Encoding.RLE, Type.BOOLEAN) => RleBooleans(new HybridDecoder(new PageCursor(data.TakePrefixed()), bitWidth: 1)),
            (Encoding.DELTA_BINARY_PACKED, _) => DeltaIntegers(new DeltaDecoder(data), WidthOf(field)),
            (Encoding.DELTA_LENGTH_BYTE_ARRAY, _) => DeltaLengths(data),
            (Encoding.DELTA_BYTE_ARRAY, _) => DeltaStrings(data),
            (Encoding.BYTE_STREAM_SPLIT, _) => ByteStreamSplit(data.Rest, WidthOf(field)),
            _ => throw new ParquetException($"the encoding {encoding} is not supported"),
        };

    private static int WidthOf(SchemaElement field) =>
        field.Type switch
        {
            Type.INT32 or Type.FLOAT => 4,
            Type.INT64 or Type.DOUBLE => 8,
            Type.INT96 => 12,
            _ => field.TypeLength is > 0 and int length ? length : throw new ParquetException($"column '{field.Name}' has no width"),
        };

    private static Decoder Plain(PageCursor data, int width) => () => data.Take(width);

    private static Decoder Dictionary(HybridDecoder indices, List<ArraySegment<byte>> dictionary) => () => dictionary[indices.Next()];

    private static Decoder RleBooleans(HybridDecoder bits) => () => Booleans[bits.Next()];

    private static Decoder PlainBooleans(ArraySegment<byte> bits)
    {
        int index = 0;
        return () => Booleans[PageCursor.Unpack(bits, index++, bitWidth: 1)];
    }

    private static Decoder DeltaIntegers(DeltaDecoder integers, int width)
    {
        byte[] value = new byte[sizeof(long)];
        return () =>
        {
            BinaryPrimitives.WriteInt64LittleEndian(value, integers.Next());
            return new ArraySegment<byte>(value, 0, width);
        };
    }

    /// <summary>All lengths, then all bytes.</summary>
    private static Decoder DeltaLengths(PageCursor data)
    {
        var lengths = DeltaDecoder.Take(data);
        return () => data.Take((int)lengths.Next());
    }

    /// <summary>The length of the prefix that each value shares with the previous one, then the suffixes.</summary>
    private static Decoder DeltaStrings(PageCursor data)
    {
        var prefixes = DeltaDecoder.Take(data);
        var nextSuffix = DeltaLengths(data);
        byte[] value = [];
        return () => value = [.. value.AsSpan(0, (int)prefixes.Next()), .. nextSuffix().AsSpan()];
    }

    /// <summary>The first bytes of all values, then the second bytes, and so on.</summary>
    private static Decoder ByteStreamSplit(ArraySegment<byte> streams, int width)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(width, streams.Count);
        byte[] value = new byte[width];
        int index = 0,
            count = streams.Count / width;
        return () =>
        {
            for (int i = 0; i < width; i++)
            {
                value[i] = streams[(i * count) + index];
            }

            index++;
            return value;
        };
    }
}
