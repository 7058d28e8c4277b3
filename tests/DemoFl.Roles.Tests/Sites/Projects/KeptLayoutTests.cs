using DemoFl.Rounds.Functions;

namespace DemoFl.Sites.Tests.Projects;

public sealed class KeptLayoutTests
{
    private static readonly ValueColumn Band = new("band", ColumnKind.Category) { Levels = ["low", "high"] };
    private static readonly KeptLayout Layout = new(new TableValue(0, [Band]));

    [Fact]
    public void ColumnsOf_CategoriesInAnotherOrder_AreRecoded()
    {
        var result = new TableValue(3, [Band with { Levels = ["high", "low"], Numbers = [0, double.NaN, 1] }]);

        Assert.Equal([1, double.NaN, 0], Layout.ColumnsOf(result, rows: 3)[0].Numbers);
    }

    [Theory]
    [InlineData("high", 2, "bad-result")]
    [InlineData("other", 1, "layout")]
    public void ColumnsOf_OtherRowsOrCategories_IsAFault(string level, int rows, string fault)
    {
        var result = new TableValue(1, [Band with { Levels = [level], Numbers = [0] }]);

        Assert.Equal(fault, Assert.Throws<CallFaultException>(() => Layout.ColumnsOf(result, rows)).Fault.Code);
    }

    [Fact]
    public void ColumnsOf_LayoutLacksACategoryThatNoRowHas_IsAFault()
    {
        var result = new TableValue(1, [Band with { Levels = ["low", "high", "rare"], Numbers = [0] }]);

        Assert.Equal(CallFault.Layout, Assert.Throws<CallFaultException>(() => Layout.ColumnsOf(result, rows: 1)).Fault);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void ColumnsOf_NumbersDeclaredAsBooleans_IsAFaultWhateverTheyAre(double value)
    {
        var layout = new KeptLayout(new TableValue(0, [new("z", ColumnKind.Boolean)]));
        var result = new TableValue(2, [new("z", ColumnKind.Number) { Numbers = [0, value] }]);

        Assert.Equal(CallFault.Layout, Assert.Throws<CallFaultException>(() => layout.ColumnsOf(result, rows: 2)).Fault);
    }

    [Theory]
    [InlineData(1, "infinite", "'z' is infinite in 1 row")]
    [InlineData(1200, "bad-result", "the result has 1 row, and the table has 1,200. Return one value for each row.")]
    public void ColumnsOf_OneInfiniteValue_SaysWhatIsWrong(int rows, string fault, string detail)
    {
        var result = new TableValue(1, [new("z", ColumnKind.Number) { Numbers = [double.NegativeInfinity] }]);

        var failure = Assert.Throws<CallFaultException>(() => new KeptLayout(result).ColumnsOf(result, rows));

        Assert.Equal((fault, detail), (CallFault.Named(failure.Fault.Code).Code, failure.Detail));
    }

    [Theory]
    [InlineData("f(x)", false, "cannot name a kept column")]
    [InlineData("note", true, "cannot be kept")]
    public void Layout_OfAnUnfitColumn_IsRefused(string name, bool isText, string words)
    {
        var example = new TableValue(0, [new(name, isText ? ColumnKind.Text : ColumnKind.Number)]);

        Assert.Contains(words, Assert.Throws<InvalidDataException>(() => new KeptLayout(example)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_SitesHaveWrittenUnlikeVersions_IsRefused() =>
        Assert.Throws<InvalidDataException>(() => Layout.Read([3, 3, 3, 4], ["east", "north", "south"]));
}
