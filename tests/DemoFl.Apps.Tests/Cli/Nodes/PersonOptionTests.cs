using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class PersonOptionTests : FolderTests
{
    /// <summary>Thirty persons with twelve rows each, of whom one has gout.</summary>
    private string TableOf(string identifier) =>
        Folder.Write(
            "t.csv",
            $"{identifier},illness,y\n"
                + string.Concat(Enumerable.Range(0, 360).Select(i => $"K{i / 12},{(i < 12 ? "gout" : "flu")},{i}\n"))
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
        string schema = """{"fields": [{"name": "illness", "type": "string", "categories": ["flu", "mumps"], "rareAs": "flu"}]}""";

        string[] lines = ColumnReadings.Describe(source, TableSchema.Read(Folder.Write("s.json", schema)), [0]).Lines;

        Assert.Contains("It puts 2 of your values into the class 'flu'", Assert.Single(lines), StringComparison.Ordinal);
    }

    /// <summary>Each table has 120 rows.</summary>
    [Theory]
    [InlineData("anon_patient_id", 30, true, true)]
    [InlineData("customer_unique_id", 30, true, true)]
    [InlineData("PatientenNr", 30, true, true)]
    [InlineData("study_no", 30, true, true)]
    [InlineData("Hospital Number", 30, true, true)]
    [InlineData("hospital_no", 4, true, false)]
    [InlineData("pseudonym", 30, false, true)]
    [InlineData("patient", 30, false, true)]
    [InlineData("Patient Name", 30, false, true)]
    [InlineData("subject_id", 6, true, true)]
    [InlineData("Patient Name", 115, false, false)]
    [InlineData("patient", 3, false, false)]
    [InlineData("subject", 30, false, false)]
    [InlineData("study_id", 30, true, false)]
    [InlineData("customer_type_id", 30, true, false)]
    public void Describe_WithoutPerson_ProposesOnlyAColumnOfPersons(string name, int values, bool hasDigits, bool isProposed)
    {
        string CellOf(int value) => hasDigits ? $"K{value}" : $"Mc{(char)('a' + (value / 26))}{(char)('a' + (value % 26))}";
        var lines = Enumerable.Range(0, 120).Select(row => $"{CellOf(row % values)},{row}\n");

        var notes = TableDescription.WithNotes(Folder.Write("t.csv", $"{name},y\n{string.Concat(lines)}")).Notes;

        Assert.Equal(isProposed, notes.Any(note => note.Contains("looks like a person's identifier", StringComparison.Ordinal)));
    }
}
