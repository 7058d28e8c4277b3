using ParquetSharp;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Page checksums, as Arrow C++ writes them.</summary>
public sealed class ParquetChecksumTests : FolderTests
{
    private const long Marked = 0x0102030405;

    [Theory]
    [InlineData(ParquetDataPageVersion.V1, false)]
    [InlineData(ParquetDataPageVersion.V2, false)]
    [InlineData(ParquetDataPageVersion.V1, true)]
    public void Read_FlippedBit_IsRefused(ParquetDataPageVersion version, bool hasDictionary)
    {
        string path = Write(version, hasDictionary, Compression.Uncompressed);
        byte[] bytes = File.ReadAllBytes(path);
        bytes[bytes.AsSpan().IndexOf(BitConverter.GetBytes(Marked))] ^= 1;
        File.WriteAllBytes(path, bytes);
        Assert.Equal(
            $"{path} is not a readable Parquet file (a page of column 'dose' does not match its checksum); write it again.",
            Cells.Refusal(path)
        );
    }

    [Theory]
    [InlineData(ParquetDataPageVersion.V1, true, Compression.Snappy)]
    [InlineData(ParquetDataPageVersion.V2, false, Compression.Zstd)]
    [InlineData(ParquetDataPageVersion.V2, true, Compression.Uncompressed)]
    public void Read_IntactPages_GivesTheValues(ParquetDataPageVersion version, bool hasDictionary, Compression codec) =>
        Assert.Equal(["dose|row", "7|1", "|2", $"{Marked}|3"], Cells.Of(Write(version, hasDictionary, codec)));

    private string Write(ParquetDataPageVersion version, bool hasDictionary, Compression codec) =>
        ArrowFile.Write(
            Folder["table.parquet"],
            builder =>
            {
                builder.EnablePageChecksum().DataPageVersion(version).Compression(codec).DisableStatistics();
                _ = hasDictionary ? builder.EnableDictionary() : builder.DisableDictionary();
            },
            ("dose", ArrowFile.Of<long>(Apache.Arrow.Types.Int64Type.Default, 7, null, Marked)),
            ("row", ArrowFile.Integers(1, 2, 3))
        );
}
