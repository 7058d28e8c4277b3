using Microsoft.CodeAnalysis.CSharp;

namespace DemoFl.Lint.Tests;

public sealed class DensityTests
{
    [Theory]
    [InlineData("x = a.B(y => y ?? 1.5);", 17)]
    [InlineData("Say($\"{a.B(c)} and {d}\", \"e, f\"); // a comment", 7)]
    public void TokensByLine_Statement_CountsWordsAndMarksAndEachStringOnce(string statement, int tokens) =>
        Assert.Equal(tokens, Density.TokensByLine(CSharpSyntaxTree.ParseText(statement).GetRoot())[1]);

    [Theory]
    [InlineData(19, " ", null)]
    [InlineData(20, " ", "This line has 41 tokens")]
    [InlineData(25, "\n", null)]
    [InlineData(26, "\n", "This expression has 51 tokens")]
    public void Check_Sum_IsRefusedAtItsLimitHoweverItIsWrapped(int terms, string space, string? refusal)
    {
        string sum = string.Join($"{space}+ ", Enumerable.Repeat("a", terms));

        string[] found = MessagesOf($"return {sum};");

        Assert.Equal(refusal, found.SingleOrDefault()?.Split(',')[0]);
    }

    [Theory]
    [InlineData("return x switch {", "1 => F(a, b),", "};")]
    [InlineData("return new Point {", "X = F(a, b),", "};")]
    [InlineData("return [", "F(a, b),", "];")]
    [InlineData("Run(() => {", "F(a, b);", "});")]
    public void Check_PartsThatStandAlone_AreCountedOneByOne(string opening, string part, string closing)
    {
        string[] lines = [opening, .. Enumerable.Repeat(part, 60), closing];
        string dense = part.Replace("a", string.Join("\n+ ", Enumerable.Repeat("a", 26)), StringComparison.Ordinal);

        Assert.Empty(MessagesOf(string.Join('\n', lines)));
        Assert.Single(MessagesOf(string.Join('\n', opening, dense, closing)));
    }

    [Fact]
    public void Check_TableOfData_IsAllowed() =>
        Assert.Empty(MessagesOf($"class Table {{ int[] Values = [{string.Join(", ", Enumerable.Range(0, 40))}]; }}"));

    private static string[] MessagesOf(string source) =>
        [.. Density.Check(CSharpSyntaxTree.ParseText(source).GetRoot()).Select(finding => finding.Message)];
}
