using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class PersonOptionTests : FolderTests
{
    /// <summary>Thirty persons with twelve rows each, of whom one has gout.</summary>
    private string TableOf(string identifier) =>
        Folder.Write(
            "t.csv",
            $"{identifier},illness,y\n" + string.Concat(Enumerable.Range(0, 360).Select(i => $"K{i / 12},{(i < 12 ? "gout" : "flu")},{i}\n"))
        );

    [Fact]
    public async Task Data_WithPerson_IsRememberedUntilTheOwnerSaysOtherwise()
    {
        string table = TableOf("badge");
        string[] describe = ["describe", table, "--out", Folder["s.json"]];
        await DataCommand.Create().RunAsync([.. describe, "--person", "badge"]);
        await DataCommand.Create().RunAsync(describe);

        Assert.DoesNotMatch("gout|K1", await File.ReadAllTextAsync(Folder["s.json"]));

        await DataCommand.Create().RunAsync(["check", table, "--schema", Folder["s.json"]]);
        await DataCommand.Create().RunAsync([.. describe, "--person", "none"]);
        await DataCommand.Create().RunAsync(describe);

        Assert.Contains("gout", TableSchema.Read(Folder["s.json"]).Fields[1].Levels);
    }

    [Fact]
    public void Reading_ThatMovesOnePersonsValueToAnotherCategory_ConcernsTheOwner()
    {
        var source = Datasets.TableOf(TableOf("badge"), DatasetLimits.None);
        new PersonFile("badge").Write(source.Book);
        var illness = new SchemaField("illness", FieldType.Category) { Levels = ["flu", "mumps"], RareAs = "flu" };

        string[] lines = ColumnReadings.Describe(source, new TableSchema([illness], null, null), [0]);

        Assert.Contains("It puts 2 of your values into the class 'flu'", Assert.Single(lines), StringComparison.Ordinal);
    }
}
