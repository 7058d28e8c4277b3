using Parquet;
using Parquet.Schema;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Parquet files as pandas writes them, with nullable columns and row groups.</summary>
public sealed class ParquetTests : FolderTests
{
    private static readonly DataField Dose = new("dose", typeof(double), isNullable: true),
        Age = new("0", typeof(long), isNullable: false);
    private static readonly DataField Outcome = new("outcome", typeof(string), isNullable: true),
        Index = new("__index_level_0__", typeof(long), isNullable: true);

    [Fact]
    public async Task Read_GroupsOfRows_GivesNamesAndValuesAndNoRowNumbers()
    {
        string path = Folder["table.parquet"];
        await using (var file = File.Create(path))
        await using (var writer = await ParquetWriter.CreateAsync(new ParquetSchema(Dose, Age, Outcome, Index), file))
        {
            await WriteAsync(writer, [1.234, null], [40, 41], ["=yes", null]);
            await WriteAsync(writer, [-0.1], [42], ["no"]);
        }

        Assert.Equal(["dose|0|outcome", "1.234|40|=yes", "|41|", "-0.1|42|no"], Cells.Of(path));
    }

    [Fact]
    public void Open_DamagedFile_SaysWhich()
    {
        string path = Folder.Write("table.parquet", "PAR1 and nothing else");
        Assert.StartsWith(
            $"{path} is not a readable Parquet file (",
            Assert.Throws<InvalidDataException>(() => Cells.Of(path)).Message,
            StringComparison.Ordinal
        );
    }

    private static async Task WriteAsync(ParquetWriter writer, double?[] doses, long[] ages, string?[] outcomes)
    {
        using var group = writer.CreateRowGroup();
        await group.WriteAsync<double>(Dose, doses);
        await group.WriteAsync<long>(Age, ages);
        await group.WriteAsync(Outcome, outcomes!);
        await group.WriteAsync<long>(Index, Array.ConvertAll(ages, a => (long?)a));
    }
}
