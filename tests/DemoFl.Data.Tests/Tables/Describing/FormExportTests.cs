namespace DemoFl.Tables.Tests.Describing;

public sealed class FormExportTests : FolderTests
{
    [Fact]
    public void Describe_ACheckbox_ListsUncheckedFirst() =>
        Assert.Equal<string>(["Unchecked", "Checked"], TableDescription.Of(TableWith("smoker,age,urea")).Fields[0].Levels);

    [Fact]
    public void Describe_UnitInFullWidthBrackets_DraftsTheUnit() =>
        Assert.Equal("mmol/L", TableDescription.Of(TableWith("smoker,age,urea（mmol/L）")).Fields[2].Unit);

    [Theory]
    [InlineData("History,Laboratory,")]
    [InlineData("History,History,Laboratory")]
    [InlineData("History,Person,Laboratory")]
    public void Open_GroupsAboveTheSchemasNames_NamesTheCause(string groups)
    {
        var schema = TableDescription.Of(TableWith("smoker,age,urea"));

        var error = Assert.Throws<InvalidDataException>(() => SchemaRows.Open(TableWith($"{groups}\nSmoker,Age,Urea"), schema));

        Assert.Contains(":2: the header has two rows", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("History,,Laboratory")]
    [InlineData("History,History,Laboratory")]
    public void Describe_GroupsAboveTheNames_NamesTheCause(string groups)
    {
        var error = Assert.Throws<InvalidDataException>(() => TableDescription.Of(TableWith($"{groups}\nsmoker,age,urea")));

        Assert.Contains(":2: the header has two rows", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Do you smoke?,Your age,Serum urea", true)]
    [InlineData(",years,mmol/L", false)]
    [InlineData("Checked,unknown,missing", false)]
    public void Describe_WordsBelowTheNames_WarnsOnlyOfLabels(string row, bool warns)
    {
        var found = TableDescription.WithDiagnostics(TableWith($"smoker,age,urea\n{row}"), null, null).Diagnostics;

        Assert.Equal(warns, found.Any(diagnostic => diagnostic.Code == "second-header-row"));
    }

    private string TableWith(string header) =>
        Folder.Write(
            "t.csv",
            $"{header}\n{string.Concat(Enumerable.Range(0, 40).Select(i => $"{(i < 20 ? "C" : "Unc")}hecked,{30 + i},{i}.5\n"))}"
        );
}
