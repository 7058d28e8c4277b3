using Apache.Arrow;
using Apache.Arrow.Types;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Parquet types that are not plain numbers or text.</summary>
public sealed class ParquetTypeTests : FolderTests
{
    [Theory]
    [InlineData(TimeUnit.Second, 5_400)]
    [InlineData(TimeUnit.Millisecond, 5_400_000)]
    [InlineData(TimeUnit.Microsecond, 5_400_000_000)]
    [InlineData(TimeUnit.Nanosecond, 5_400_000_000_000)]
    public void Read_DurationAndTimeInAnyUnit_GiveSeconds(TimeUnit unit, long stored)
    {
        var time =
            unit < TimeUnit.Microsecond
                ? ArrowFile.Of<int>(new Time32Type(unit), (int)stored)
                : ArrowFile.Of<long>(new Time64Type(unit), stored);
        Assert.Equal(
            "-5400|5400",
            Cells.Of(Write(("stay", ArrowFile.Of<long>(DurationType.FromTimeUnit(unit), -stored)), ("at", time)))[1]
        );
    }

    [Theory]
    [InlineData(null, 1_500, "1970-01-01 00:00:01.5")]
    [InlineData("-03:30", 0, "1969-12-31 20:30:00")]
    [InlineData("Asia/Tokyo", 0, "1970-01-01 09:00:00")]
    [InlineData("Asia/Tokyo", long.MaxValue, "after year 9999")]
    public void Read_Timestamp_GivesLocalTime(string? zone, long milliseconds, string expected) =>
        Assert.Equal(
            expected,
            Cells.Of(Write(("seen", ArrowFile.Of<long>(new TimestampType(TimeUnit.Millisecond, zone), milliseconds))))[1]
        );

    [Fact]
    public void Read_UnreadableColumns_FailOnlyWhenUsed()
    {
        var pair = new StructType([new Field("a", Int64Type.Default, false), new Field("b", Int64Type.Default, false)]);
        string path = Write(
            ("tags", new ListArray.Builder(Int64Type.Default).Append().Build()),
            ("pair", new StructArray(pair, 1, [ArrowFile.Integers(1), ArrowFile.Integers(2)], ArrowBuffer.Empty)),
            ("scan", new BinaryArray.Builder().Append((byte)0xFF).Build()),
            ("seen", ArrowFile.Of<long>(new TimestampType(TimeUnit.Millisecond, "Mars/Gale"), 0)),
            ("dose", ArrowFile.Integers(7))
        );
        using var table = TableReader.Open(path);
        Assert.True(table.Read());
        Assert.Equal("7", table.TextOf(table.IndexOf("dose")));
        Assert.Equal(
            [
                $"{path}:2: column 'tags' has several values in a cell; give each a column of its own.",
                $"{path}:2: column 'pair' has several values in a cell; give each a column of its own.",
                $"{path}:2: column 'scan' has binary data; save it as numbers or text.",
                $"{path}:2: column 'seen' has the unknown time zone 'Mars/Gale'; use an IANA name, such as Europe/Paris.",
            ],
            Enumerable.Range(0, 4).Select(i => Assert.Throws<InvalidDataException>(() => table.IsMissing(i)).Message)
        );
    }

    private string Write(params (string, IArrowArray)[] columns) => ArrowFile.Write(Folder["table.parquet"], columns);
}
