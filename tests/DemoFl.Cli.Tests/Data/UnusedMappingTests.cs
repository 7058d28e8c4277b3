using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Data;

public sealed class UnusedMappingTests : FolderTests
{
    private string Table => field ??= Folder.Write("t.csv", "dose,sick\n1,0\n2,1\n3,0\n4,1\n5,0\n");

    [Theory]
    [InlineData("\"factor\": 2", 1)]
    [InlineData("\"asWritten\": true", 0)]
    public async Task Table_CheckedWithAMapping_WarnsWithoutItUntilTheNextCheck(string entry, int warnings)
    {
        string schema = Folder.Write("s.json", """{"fields": [{"name": "dose", "type": "number"}]}""");
        await DataCommand.Create().RunAsync("check", Mapped(entry), "--schema", schema);

        Assert.Equal(warnings, Count($",mapping={Folder["m.json"]}", () => Datasets.Check(Table, DatasetLimits.None)));
        Assert.Equal(0, Count("mapping", () => Datasets.Check(Mapped(entry), DatasetLimits.None)));

        await DataCommand.Create().RunAsync("check", Table, "--schema", schema);

        Assert.Equal(0, Count("mapping", () => Datasets.Check(Table, DatasetLimits.None)));
    }

    [Theory]
    [InlineData("\"factor\": 2", 1)]
    [InlineData("\"asWritten\": true", 0)]
    public void Table_ReadWithoutASchema_WarnsOfTheMappingsChanges(string entry, int warnings)
    {
        Assert.Equal(warnings, Count("'dose' is read as written", () => Datasets.Load(Mapped(entry))));
        Assert.Equal(warnings, Count("'dose' is read as written", () => Datasets.LoadRows(Mapped(entry), inputs: 1, outputs: 2)));
        Assert.Equal(warnings, Count("copied without", () => Datasets.Copy(Mapped(entry), keepsOrder: true)));
    }

    private string Mapped(string entry) => $"{Table},mapping=" + Folder.Write("m.json", $$"""{"fields": {"dose": { {{entry}} } } }""");

    private int Count(string part, Action read)
    {
        int count = 0;
        TableRead.Warned += Note;
        read();
        TableRead.Warned -= Note;
        return count;

        void Note(string warning)
        {
            if (warning.StartsWith(Folder.Path, StringComparison.Ordinal) && warning.Contains(part, StringComparison.Ordinal))
            {
                count++;
            }
        }
    }
}
