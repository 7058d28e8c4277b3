using System.Buffers.Binary;
using System.IO.Compression;
using ParquetSharp;
using Encoding = System.Text.Encoding;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Oversized tables are refused when they are opened, and a read can be followed and cancelled.</summary>
[Slow]
public sealed class LimitTests : FolderTests
{
    [Fact]
    public void Open_GzipOfThreeGigabytes_IsRefusedInLittleMemory()
    {
        using var member = new MemoryStream();
        using (var gzip = new GZipStream(member, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("1,2,3\n", 500_000))));
        }

        byte[] file = [.. Enumerable.Repeat(member.ToArray(), 1_000).SelectMany(bytes => bytes)];
        AssertRefused(Folder.Write("table.csv.gz", file), "limit on unpacked size: more than 1 GiB and 100 times");
    }

    [Fact]
    public void Open_WorkbookOfTwoGigabytes_IsRefusedByItsDirectory()
    {
        const int SizeInDirectoryEntry = 24;
        byte[] zip = File.ReadAllBytes(Workbook.Write(Folder["table.xlsx"], ("Data", Workbook.Names)));
        BinaryPrimitives.WriteInt32LittleEndian(
            zip.AsSpan(zip.AsSpan().LastIndexOf("PK\u0001\u0002"u8) + SizeInDirectoryEntry),
            int.MaxValue
        );
        AssertRefused(Folder.Write("table.xlsx", zip), "limit on unpacked size");
    }

    [Fact]
    public void Open_HundredThousandColumns_IsRefusedInLittleMemory() =>
        AssertRefused(
            Folder.Write("table.csv", string.Join(',', Enumerable.Range(0, 100_000).Select(i => $"x{i}")) + "\n"),
            "100000 columns, above the limit of 65536"
        );

    [Fact]
    public void Open_ParquetWithTooManyColumns_IsRefusedInLittleMemory()
    {
        string path = Folder["table.parquet"];
        using (var writer = new ParquetFileWriter(path, [.. Enumerable.Range(0, 100_000).Select(i => new Column<int>($"x{i}"))]))
        {
            writer.Close();
        }

        AssertRefused(path, "100000 columns, above the limit of 65536", maxBytes: 1 << 20);
    }

    [Fact]
    public void Open_ParquetPageWithACorruptSize_IsRefusedInLittleMemory()
    {
        const int SizeInFirstHeader = 7;
        string path = ArrowFile.Write(Folder["table.parquet"], ("x", ArrowFile.Integers(1, 2, 3)));
        byte[] intact = File.ReadAllBytes(path);
        byte[] halfAGigabyte = [0x80, 0x80, 0x80, 0x80, 0x04];
        byte[] corrupt = [.. intact[..SizeInFirstHeader], .. halfAGigabyte, .. intact[(SizeInFirstHeader + 1)..]];
        AssertRefused(Folder.Write("table.parquet", corrupt), "a page is larger than its column chunk");
    }

    [Fact]
    public void Limits_ApplyOnlyAboveTheStatedSizes()
    {
        TableLimits.CheckRows("table", 1_000_000_000);
        TableLimits.CheckColumns("table", 65_536);
        TableLimits.CheckUnpackedSize("table", 1, 1L << 30);
        TableLimits.CheckUnpackedSize("table", 1L << 30, 100L << 30);
        Assert.Throws<InvalidDataException>(() => TableLimits.CheckRows("table", 1_000_000_001));
        Assert.Throws<InvalidDataException>(() => TableLimits.CheckColumns("table", 65_537));
        Assert.Throws<InvalidDataException>(() => TableLimits.CheckUnpackedSize("table", 1L << 30, (100L << 30) + 1));
    }

    [Fact]
    public void CheckMemory_OnlyTheReserveIsLeft_EndsTheRead()
    {
        TableLimits.CheckMemory(limit: 1L << 40);
        Assert.Throws<InsufficientMemoryException>(() => TableLimits.CheckMemory(limit: 8 << 20));
    }

    [Fact]
    public void Read_Observed_CountsRowsAndStopsWhenCancelled()
    {
        string path = Folder.Write("table.csv", Rows.Of("a,b", 5_000, i => $"{i},1"));
        TableRead? read = null;
        TableRead.Started += Observe;
        using (var table = TableReader.Open(path))
        {
            TableRead.Started -= Observe;
            Assert.All(Enumerable.Range(0, 2_000), _ => Assert.True(table.Read()));
            Assert.Equal((2_001, false), (read!.Rows, read.Closed.IsCompleted));
            read.Cancel();
            Assert.Throws<OperationCanceledException>(() => table.Read());
        }

        Assert.True(read.Closed.IsCompleted);

        void Observe(TableRead started)
        {
            if (started.Path == path)
            {
                read = started;
            }
        }
    }

    [Fact]
    public void Open_WorkbookCancelled_Throws() =>
        Assert.Throws<OperationCanceledException>(() =>
            new SheetRows(Workbook.Write(Folder["table.xlsx"], ("Data", Workbook.Names)), null, new CancellationToken(canceled: true))
        );

    private static void AssertRefused(string path, string expected, int maxBytes = 64 << 20)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Contains(expected, Assert.Throws<InvalidDataException>(() => TableReader.Open(path)).Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, maxBytes);
    }
}
