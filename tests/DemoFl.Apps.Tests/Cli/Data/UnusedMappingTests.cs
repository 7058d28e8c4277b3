using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Data;

public sealed class UnusedMappingTests : FolderTests
{
    private string Table => field ??= Folder.Write("t.csv", "dose,first,sick\n1,5,0\n2,6,1\n3,7,0\n4,8,1\n5,9,0\n");

    private string Schema => field ??= Folder.Write("s.json", """{"fields": [{"name": "dose", "type": "number"}]}""");

    [Theory]
    [InlineData("\"factor\": 2")]
    [InlineData("\"missing\": [\"5\"]")]
    [InlineData("\"column\": \"first\"")]
    public async Task Table_CheckedWithAMapping_IsRefusedWithoutItUntilTheNextCheck(string entry)
    {
        await DataCommand.Create().RunAsync("check", Mapped(entry), "--schema", Schema);

        var refusal = Assert.Throws<MisfitException>(() => Datasets.Check(Table, DatasetLimits.None));
        Assert.Contains($",mapping={Folder["m.json"]}", refusal.Message, StringComparison.Ordinal);
        Assert.Matches("^its table was checked with a mapping", Datasets.ReasonOf(refusal, isPrivate: true));
        Datasets.Check(Mapped(entry), DatasetLimits.None);

        await DataCommand.Create().RunAsync("check", Table, "--schema", Schema);

        Assert.Equal([1, 2, 3, 4, 5], Datasets.LoadColumn(Table, "dose", DatasetLimits.None));
    }

    [Fact]
    public async Task Table_ThatFailsACheckWithoutItsMapping_StillNeedsIt()
    {
        string bounded = Folder.Write("b.json", """{"fields": [{"name": "dose", "type": "number", "constraints": {"minimum": 2}}]}""");
        await DataCommand.Create().RunAsync("check", Mapped("\"factor\": 2"), "--schema", bounded);

        Assert.Equal(ExitCode.Failed, (await ConsoleRun.InvokeAsync("data", "check", Table, "--schema", bounded)).ExitCode);

        Assert.Throws<MisfitException>(() => Datasets.Check(Table, DatasetLimits.None));
    }

    [Fact]
    public async Task Table_CheckedAgainstASchemaWithoutTheMappedColumn_StillNeedsItsMapping()
    {
        string other = Folder.Write("other.json", """{"fields": [{"name": "first", "type": "number"}]}""");
        await DataCommand.Create().RunAsync("check", Mapped("\"factor\": 2"), "--schema", Schema);

        await DataCommand.Create().RunAsync("check", Table, "--schema", other);

        Assert.Throws<MisfitException>(() => Datasets.Check(Table, DatasetLimits.None));
    }

    [Fact]
    public async Task Table_CheckedWithAnOptionThatItsMappingSaved_NeedsEitherOfThem()
    {
        string withOption = $"{Table},decimal=comma";
        await DataCommand.Create().RunAsync("check", withOption, "--schema", Schema, "--out", Folder["m.json"]);

        Assert.Throws<MisfitException>(() => Datasets.Check(Table, DatasetLimits.None));
        Datasets.Check(withOption, DatasetLimits.None);
    }

    [Fact]
    public async Task Table_WhoseMappingChangesNothing_IsReadWithoutItOrASchema()
    {
        string mapped = Mapped("\"asWritten\": true");
        await DataCommand.Create().RunAsync("check", mapped, "--schema", Schema);

        Assert.Equal(4, Datasets.Load(Table).Train.Count);
        Assert.Equal(4, Datasets.Load(mapped).Train.Count);
        Assert.NotNull(Datasets.Copy(mapped, keepsOrder: true));
    }

    [Fact]
    public void Table_ReadWithoutASchemaOrCopied_RefusesToLoseTheMappingsChanges()
    {
        string mapped = Mapped("\"factor\": 2");

        var refusal = Assert.Throws<MisfitException>(() => Datasets.Load(mapped));
        Assert.Matches("set schema in the job", Datasets.ReasonOf(refusal, isPrivate: false));
        Assert.Throws<MisfitException>(() => Datasets.LoadRows(mapped, inputs: 2, outputs: 2));
        Assert.Matches("Leave mapping= out", Assert.Throws<InvalidDataException>(() => Datasets.Copy(mapped, keepsOrder: true)).Message);
        Assert.NotNull(Datasets.Copy(Table, keepsOrder: true));
    }

    private string Mapped(string entry) => $"{Table},mapping=" + Folder.Write("m.json", $$"""{"fields": {"dose": { {{entry}} } } }""");
}
