namespace DemoFl.Learning.Tests.Datasets;

public sealed class TableExamplesTests : FolderTests
{
    [Fact]
    public void Read_ScikitHeader_TakesClassNamesFromIt()
    {
        var data = Read("3,2,malignant,benign,unsure\n1.5,2e1,0\n-3,4,1\n5,6,0\n");
        Assert.Equal(3, data.Classes);
        Assert.Equal([0, 1, 0], data.Labels.ToArray());
        Assert.Equal([1.5f, 20f], data.FeaturesOf(0).ToArray());
        Assert.Equal(new InputShape(1, 1, 2), data.Input);
    }

    [Theory]
    [InlineData("a,b,kind\n1,2,cat\n3,4,ant\n5,6,cat\n", "last")]
    [InlineData("a,b,kind\r\n1,2,cat\r\n\r\n3,4,ant\r\n5,6,cat", "kind")]
    [InlineData("kind;a;b\ncat;1;2\nant;3;4\ncat;5;6\n", "kind")]
    [InlineData("\"kind\"\t\"a\"\t\"b\"\n\"cat\"\t1\t2\n\"ant\"\t3\t4\n\"cat\"\t5\t6\n", "kind")]
    [InlineData("1,2,cat\n3,4,ant\n5,6,cat\n", "last")]
    public void Read_NamedClasses_AreNumberedInOrdinalOrder(string text, string label)
    {
        foreach (var gzip in (bool[])[false, true])
        {
            var data = TableExamples.Read(Folder.Write("table.csv", text, gzip), label);
            Assert.Equal([1, 0, 1], data.Labels.ToArray());
            Assert.Equal(2, data.Classes);
            Assert.Equal([3f, 4f], data.FeaturesOf(1).ToArray());
        }
    }

    [Fact]
    public void Read_WholeNumbersWithoutHeader_AreClassNumbers()
    {
        Assert.Equal(4, Read("1,2,0\n3,4,3\n").Classes);
        Assert.Equal(7, TableExamples.Read(Folder.Write("t.csv", "1,2,0\n3,4,3\n"), classes: new ClassList(7)).Classes);
        Assert.Equal([1, 0], Read("1,2,1\n3,4,-1\n").Labels.ToArray());
    }

    [Theory]
    [InlineData("", "the file is empty")]
    [InlineData("a,b,c\n", "no lines of data")]
    [InlineData("1\n2\n", ":1: there are 1 columns, 2 to")]
    [InlineData("1,2,0\n3,0\n", ":2: there are 2 columns, but earlier lines have 3")]
    [InlineData("1,2,0\n3,,0\n", ":2: column 2 has no value")]
    [InlineData("1,2,0\n3,NaN,0\n", ":2: column 2 has no value")]
    [InlineData("a,dose,label\n1,2,0\n3,x,0\n", ":3: column 'dose' has 'x', which is not")]
    [InlineData("1,2,0\n3,4,\n", ":2: column 3 is the label and has no value")]
    [InlineData("1,2,0\n3,\"4,1\n", ":2: a quote is not closed")]
    [InlineData("1,2,0.5\n3,4,1.5\n", "label '0.5' is a fraction")]
    [InlineData("2,2,no,yes\n1,2,0\n3,4,2\n", ":3: label 2 is not one of 2 classes")]
    [InlineData("9,2,no,yes\n1,2,0\n3,4,1\n", "declares 9 examples, there are 2")]
    [InlineData("2,3,no,yes\n1,2,0\n3,4,1\n", ":2: there are 3 columns, but earlier lines have 4")]
    public void Read_Malformed_SaysWhatAndWhere(string text, string expected)
    {
        var error = Assert.Throws<InvalidDataException>(() => Read(text));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Contains(Folder.Path, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_UnknownLabelColumn_ListsTheColumns()
    {
        var path = Folder.Write("t.csv", "a,b,c\n1,2,3\n");
        var error = Assert.Throws<InvalidDataException>(() => TableExamples.Read(path, "d"));
        Assert.Contains("no column 'd'; the first line has a, b, c", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_NoSuchFileOrAFolder_SaysWhich()
    {
        var missing = Path.Combine(Folder.Path, "none.csv");
        Assert.Equal($"There is no file {missing}. Check the path.", Assert.Throws<FileNotFoundException>(() => TableExamples.Read(missing)).Message);
        Assert.Contains("is a folder", Assert.Throws<IOException>(() => TableExamples.Read(Folder.Path)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_NamedClasses_HaveTheNumbersThatTheOwnerSays()
    {
        var path = Folder.Write("t.csv", "a,b,y\n1,2,yes\n3,4,yes\n");
        var data = TableExamples.Read(path, classes: new ClassList(2, ["no", "yes"]));
        Assert.Equal((2, 1), (data.Classes, data.LabelOf(0)));
        Assert.Equal(["no", "yes"], data.Names!.Classes);
        var error = Assert.Throws<InvalidDataException>(() => TableExamples.Read(path, classes: new ClassList(2, ["no", "Yes"])));
        Assert.Equal($"{path}:2: label 'yes' is not one of the classes no, Yes; correct it, or the classes.", error.Message);
    }

    /// <summary>Names with whatever a specification reads otherwise, there and back.</summary>
    [Fact]
    public void Load_ClassesInTheSpecification_AreReadAsTheyWereWritten()
    {
        string[] names = ["a=b", "50%, or so", "c/d"];
        var path = Folder.Write("t.csv", "x,y\n1,a=b\n2,\"50%, or so\"\n3,c/d\n4,a=b\n5,a=b\n");
        Assert.Equal(names, DemoFl.Learning.Datasets.Load($"csv:{path},classes={new ClassList(3, names)}").Train.Names!.Classes);
    }

    [Fact]
    public void Names_OfPartsAndSubsets_AreTheTables()
    {
        var path = Folder.Write("t.csv", "dose,age,outcome\n1,2,yes\n3,4,no\n5,6,no\n");
        var names = DemoFl.Learning.Datasets.Load($"csv:{path}").Train.Subset([0]).Names!;
        Assert.Equal(["dose", "age"], names.Features);
        Assert.Equal("outcome", names.Label);
        Assert.Equal(["no", "yes"], names.Classes);
    }

    [Fact]
    public void Load_Csv_SplitsAndStandardisesByTheTrainingPart()
    {
        var lines = Enumerable.Range(0, 100).Select(i => $"{i * 1000},7.3,{i % 2}");
        var path = Folder.Write("a,b.csv", string.Join('\n', lines));

        var sets = DemoFl.Learning.Datasets.Load($"csv:{path},test=0.25,seed=4");

        Assert.Equal((75, 25), (sets.Train.Count, sets.Test.Count));
        var column = Enumerable.Range(0, 75).Select(i => (double)sets.Train.FeaturesOf(i)[0]).ToArray();
        Assert.Equal(0, column.Average(), 5);
        Assert.Equal(1, column.Average(value => value * value), 4);
        Assert.All(Enumerable.Range(0, 75), i => Assert.Equal(0, sets.Train.FeaturesOf(i)[1]));
        var raw = DemoFl.Learning.Datasets.Load($"csv:{path},scale=none,seed=4");
        Assert.Equal(7.3f, raw.Train.FeaturesOf(0)[1]);
        Assert.Equal(100, raw.Train.Count + raw.Test.Count);
    }

    [Fact]
    public void Load_Csv_KeepsTheColumnsAsTheyAreForAFederationThatStandardises()
    {
        var path = Folder.Write("t.csv", string.Join('\n', Enumerable.Range(0, 40).Select(i => $"{i * 1000},{i % 7},{i % 2}")));
        var raw = DemoFl.Learning.Datasets.Load($"csv:{path},scale=none");
        Assert.Same(raw.Train, raw.Train.Unscaled);

        var unasked = DemoFl.Learning.Datasets.Load($"csv:{path}");
        Assert.NotEqual(raw.Test.FeaturesOf(0).ToArray(), unasked.Test.FeaturesOf(0).ToArray());
        AssertEqual(raw.Test, unasked.Test.Unscaled!);
        AssertEqual(raw.Train.Subset([5, 2, 2]), unasked.Train.Subset([5, 2, 2]).Unscaled!);

        // An owner who asks for it has the last word.
        var asked = DemoFl.Learning.Datasets.Load($"csv:{path},scale=standard");
        AssertEqual(unasked.Train, asked.Train);
        Assert.Null(asked.Train.Unscaled);
        Assert.Null(asked.Train.Subset([1]).Unscaled);
    }

    private static void AssertEqual(Dataset expected, Dataset actual)
    {
        Assert.Equal(expected.Labels.ToArray(), actual.Labels.ToArray());
        Assert.All(Enumerable.Range(0, expected.Count), i => Assert.Equal(expected.FeaturesOf(i).ToArray(), actual.FeaturesOf(i).ToArray()));
    }

    private Dataset Read(string text) => TableExamples.Read(Folder.Write("table.csv", text));
}
