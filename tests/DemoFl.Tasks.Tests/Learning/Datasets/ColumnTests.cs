namespace DemoFl.Learning.Tests;

/// <summary>Loading one column by name, regardless of the other columns' contents.</summary>
public sealed class ColumnTests : FolderTests
{
    [Theory]
    [InlineData("name,age\nann,31\nbob,\ncay,NA\ndot,4.5e1\n")]
    [InlineData("age;name\n31;ann\n?;bob\n-;cay\n45;dot\n")]
    [InlineData("\"age\"\tname\r\n31\tann\r\n\tbob\r\nnull\tcay\r\n45\tdot\r\n")]
    public void LoadColumn_ByItsName_GivesEveryRowInOrder(string table) =>
        Assert.Equal([31, double.NaN, double.NaN, 45], Load(table, "age"));

    [Fact]
    public void LoadColumn_ThatIsNotThereOrNotAllowed_SaysSoInWordsForTheServer()
    {
        Assert.Equal("its dataset has no column 'dose'", Assert.Throws<NoAnswerException>(() => Load("age,x\n1,2\n", "dose")).Message);
        Assert.Equal(
            "its owner does not let the column 'age' be read",
            Assert.Throws<NoAnswerException>(() => Load("age,x\n1,2\n", "age", new(["x"]))).Message
        );
        Assert.Contains(
            "only a fraction",
            Assert.Throws<NoAnswerException>(() => Load("age,x\n1,2\n", "age", new(null, 0.5))).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "no columns with names",
            Assert.Throws<NoAnswerException>(() => DemoFl.Learning.Datasets.LoadColumn("generated", "age", DatasetLimits.None)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(
        "age,x\n1,2\nold,3\n",
        "table.csv:3: column 'age' has 'old', which is neither a number nor missing; correct it or name another column."
    )]
    [InlineData("age,x\n1,2\n1\n", "table.csv:3: there are 1 columns, but earlier lines have 2; complete the line or remove it.")]
    public void LoadColumn_OfADamagedTable_NamesThePlace(string table, string message) =>
        Assert.EndsWith(message, Assert.Throws<InvalidDataException>(() => Load(table, "age")).Message, StringComparison.Ordinal);

    private double[] Load(string table, string column, DatasetLimits? limits = null)
    {
        string path = Folder["table.csv"];
        File.WriteAllText(path, table);
        return DemoFl.Learning.Datasets.LoadColumn($"csv:{path}", column, limits ?? DatasetLimits.None);
    }
}
