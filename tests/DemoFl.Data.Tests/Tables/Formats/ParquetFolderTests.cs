using static DemoFl.Tables.Tests.Formats.ArrowFile;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>A folder of Parquet part files is one table.</summary>
public sealed class ParquetFolderTests : FolderTests
{
    [Fact]
    public void Read_PartitionedFolder_MatchesColumnsByNameAndAddsThePartitions()
    {
        Write(Folder["site=New%20York/part-0.parquet"], ("age", Integers(40, 41)), ("dose", Integers(1, 2)));
        Write(Folder["site=New%20York/part-1.parquet"], ("age", Integers()), ("dose", Integers()));
        Write(Folder["site=__HIVE_DEFAULT_PARTITION__/000000_0"], ("dose", Integers(3)), ("age", Integers(42)));
        Write(Folder["_temporary/part-0.parquet"], ("age", Integers(99)), ("dose", Integers(9)));
        Folder.Write("_SUCCESS", "");
        Folder.Write(".part-0.parquet.crc", "crc");
        Assert.Equal(["age|dose|site", "40|1|New York", "41|2|New York", "42|3|"], Cells.Of(Folder.Path));
    }

    [Theory]
    [InlineData("part-1.parquet", "differ in the column 'dose'")]
    [InlineData("old/part-1.parquet", "old is not a Parquet part file")]
    [InlineData("_delta_log/0.checkpoint.parquet", "is a Delta, Hudi or Iceberg table")]
    public void Read_FolderThatIsNotOneTable_IsRefused(string other, string expected)
    {
        Write(Folder["part-0.parquet"], ("age", Integers(40)));
        Write(Folder[other], ("age", Integers(41)), ("dose", Integers(1)));
        Assert.Contains(expected, Cells.Refusal(Folder.Path), StringComparison.Ordinal);
    }
}
