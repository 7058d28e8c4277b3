using System.Buffers.Binary;
using System.IO.Compression;
using K4os.Compression.LZ4;
using Parquet;
using Parquet.Meta;
using Snappier;
using ZstdSharp;

namespace DemoFl.Tables;

/// <summary>Decompresses Parquet pages.</summary>
internal static class PageCodecs
{
    public static void Decompress(CompressionCodec codec, ArraySegment<byte> stored, Span<byte> page)
    {
        int length;
        try
        {
            length = codec switch
            {
                CompressionCodec.SNAPPY => Snappy.Decompress(stored.AsSpan(), page),
                CompressionCodec.GZIP => Gzip(stored, page),
                CompressionCodec.BROTLI => BrotliDecoder.TryDecompress(stored, page, out int written) ? written : -1,
                CompressionCodec.ZSTD => Zstd(stored, page),
                CompressionCodec.LZ4 when TryHadoopLz4(stored, page) => page.Length,
                CompressionCodec.LZ4 or CompressionCodec.LZ4_RAW => LZ4Codec.Decode(stored.AsSpan(), page),
                _ => throw new ParquetException($"{codec} compression is not supported"),
            };
        }
        catch (InvalidDataException)
        {
            length = -1;
        }

        if (length != page.Length)
        {
            throw new ParquetException("a compressed page is corrupt");
        }
    }

    private static int Gzip(ArraySegment<byte> stored, Span<byte> page)
    {
        using var gzip = new GZipStream(new MemoryStream(stored.Array!, stored.Offset, stored.Count), CompressionMode.Decompress);
        return gzip.ReadAtLeast(page, page.Length, throwOnEndOfStream: false);
    }

    private static int Zstd(ReadOnlySpan<byte> stored, Span<byte> page)
    {
        using var zstd = new Decompressor();
        return zstd.Unwrap(stored, page);
    }

    /// <summary>Hadoop prefixes each block with its two sizes. Other writers use the same codec id for one bare block.</summary>
    private static bool TryHadoopLz4(ReadOnlySpan<byte> stored, Span<byte> page)
    {
        while (stored.Length >= 8)
        {
            int size = BinaryPrimitives.ReadInt32BigEndian(stored),
                storedSize = BinaryPrimitives.ReadInt32BigEndian(stored[4..]);
            if (size < 0 || (uint)storedSize > stored.Length - 8 || LZ4Codec.Decode(stored.Slice(8, storedSize), page) != size)
            {
                return false;
            }

            stored = stored[(8 + storedSize)..];
            page = page[size..];
        }

        return stored.IsEmpty && page.IsEmpty;
    }
}
