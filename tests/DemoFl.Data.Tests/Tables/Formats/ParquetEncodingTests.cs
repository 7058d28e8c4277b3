using System.Globalization;
using Apache.Arrow;
using Apache.Arrow.Types;
using ParquetSharp;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Every encoding, codec and page version that Arrow writes, over many pages and row groups.</summary>
public sealed class ParquetEncodingTests : FolderTests
{
    private static readonly long?[] Seeds = MakeSeeds();

    public static TheoryData<string, Encoding> Encodings()
    {
        (Encoding Encoding, string Types)[] all =
        [
            (Encoding.Plain, "bool int32 uint32 int64 half double decimal text"),
            (Encoding.RleDictionary, "int32 int64 half double decimal text"),
            (Encoding.Rle, "bool"),
            (Encoding.DeltaBinaryPacked, "int32 uint32 int64"),
            (Encoding.DeltaLengthByteArray, "text"),
            (Encoding.DeltaByteArray, "decimal text"),
            (Encoding.ByteStreamSplit, "int32 int64 half double decimal"),
        ];
        var data = new TheoryData<string, Encoding>();
        foreach (var (encoding, types) in all)
        {
            System.Array.ForEach(types.Split(' '), type => data.Add(type, encoding));
        }

        return data;
    }

    [Theory]
    [MemberData(nameof(Encodings))]
    public void Read_Encoding_GivesTheValuesWritten(string type, Encoding encoding) =>
        RoundTrip(type, writer =>
            _ =
                encoding == Encoding.RleDictionary
                    ? writer.DictionaryPagesizeLimit(1_000)
                    : writer.DisableDictionary("x").Encoding("x", encoding)
        );

    [Theory]
    [InlineData(Compression.Snappy)]
    [InlineData(Compression.Gzip)]
    [InlineData(Compression.Brotli)]
    [InlineData(Compression.Zstd)]
    [InlineData(Compression.Lz4)]
    [InlineData(Compression.Lz4Hadoop)]
    public void Read_Codec_GivesTheValuesWritten(Compression codec) => RoundTrip("text", writer => writer.Compression(codec));

    [Slow]
    [Fact]
    public void Read_CorruptPageOrFooter_GivesRowsOrNamesTheFile()
    {
        string path = ArrowFile.Write(
            Folder["table.parquet"],
            w => w.Compression(Compression.Snappy),
            ("x", ArrowFile.Of<long>(Int64Type.Default, 1, null, 3))
        );
        byte[] intact = File.ReadAllBytes(path);
        var errors = Enumerable
            .Range(0, intact.AsSpan().IndexOf("ARROW:schema"u8))
            .Select(i =>
            {
                File.WriteAllBytes(path, [.. intact[..i], (byte)(intact[i] ^ 0x15), .. intact[(i + 1)..]]);
                return Record.Exception(() => Cells.Of(path));
            })
            .OfType<Exception>()
            .ToArray();
        Assert.NotEmpty(errors);
        Assert.All(errors, e => Assert.StartsWith(path, Assert.IsType<InvalidDataException>(e).Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public void Read_RowGroupWithACorruptCount_IsRefused(int rows)
    {
        byte[] file = File.ReadAllBytes(ArrowFile.Write(Folder["table.parquet"], ("x", ArrowFile.Integers(1, 2, 3))));

        // Thrift: num_rows = 3 in zigzag encoding, then the header of file_offset.
        ReadOnlySpan<byte> threeRows = [0x16, 0x06, 0x26];
        file[file.AsSpan().LastIndexOf(threeRows) + 1] = (byte)(2 * rows);
        Assert.Contains("row counts disagree", Cells.Refusal(Folder.Write("table.parquet", file)), StringComparison.Ordinal);
    }

    /// <summary>Random values with nulls, then whole pages of nulls, a run and the extremes.</summary>
    private static long?[] MakeSeeds()
    {
        var random = new Random(1);
        var mixed = Enumerable.Range(0, 1_000).Select(i => random.Next(5) == 0 ? null : (long?)(random.NextInt64() << 1 >> (i / 16)));
        return [.. mixed, .. new long?[1_200], .. Enumerable.Repeat<long?>(7, 300), long.MinValue, long.MaxValue];
    }

    private static (IArrowArray Values, IEnumerable<object?> Expected) ColumnOf(string type) =>
        type switch
        {
            "bool" => Column(BooleanType.Default, n => n % 3 == 0, v => v),
            "int32" => Column(Int32Type.Default, n => (int)n, v => v),
            "uint32" => Column(UInt32Type.Default, n => (uint)n, v => v),
            "int64" => Column(Int64Type.Default, n => n, v => (double)v),
            "half" => Column(HalfFloatType.Default, n => (Half)(n % 9_999 / 7.0), v => (double)v),
            "double" => Column(DoubleType.Default, n => n / 7.0, v => v),
            "decimal" => Column(
                new Decimal128Type(38, 3),
                n => (Int128)n * Math.Abs(n / 2),
                v => double.Parse($"{v}E-3", CultureInfo.InvariantCulture)
            ),
            _ => (new StringArray.Builder().AppendRange(Seeds.Select(Text)).Build(), Seeds.Select(Text)),
        };

    private static string? Text(long? seed) => seed is null ? null : $"größe {seed}";

    private static (IArrowArray, IEnumerable<object?>) Column<T>(IArrowType type, Func<long, T> stored, Func<T, object> read)
        where T : struct =>
        (ArrowFile.Of(type, Seeds.Select(s => s is { } n ? stored(n) : (T?)null)), Seeds.Select(s => s is { } n ? read(stored(n)) : null));

    private void RoundTrip(string type, Action<WriterPropertiesBuilder> configure)
    {
        var (values, expected) = ColumnOf(type);
        foreach (var version in Enum.GetValues<ParquetDataPageVersion>())
        {
            string path = ArrowFile.Write(
                Folder["table.parquet"],
                writer => configure(writer.DataPageVersion(version).DataPagesize(1).WriteBatchSize(333)),
                ("id", ArrowFile.Integers([.. Seeds.Select((_, i) => (long)i)])),
                ("x", values)
            );
            Assert.Equal(expected.Select((value, i) => FormattableString.Invariant($"{i}|{value}")), Cells.Of(path).Skip(1));
        }
    }
}
