using Microsoft.CodeAnalysis.CSharp;

namespace DemoFl.Lint.Tests;

public sealed class PlainCodeTests
{
    [Theory]
    [InlineData("(a, b) = (x, y);", PlainCode.SeveralAssignments)]
    [InlineData("var (a, b) = (x, y);", PlainCode.SeveralAssignments)]
    [InlineData("(int a, b) = (x, y);", PlainCode.SeveralAssignments)]
    [InlineData("(a, b) = (a + 1, other.a);", PlainCode.SeveralAssignments)]
    [InlineData("a = b = 0;", PlainCode.SeveralAssignments)]
    [InlineData("Configure(o => (o.A, o.B) = (1, 2));", PlainCode.SeveralAssignments)]
    [InlineData("return p ? 1 : q ? 2 : 3;", PlainCode.ChainedConditionals)]
    [InlineData("return p ? (q ? 1 : 2) : 3;", PlainCode.ChainedConditionals)]
    public void Check_CompressedStatement_NamesItsLineAndRule(string statement, string message) =>
        Assert.Equal([new Finding(2, message)], Check($"Begin();\n{statement}"));

    [Theory]
    [InlineData("(a[i], a[j]) = (a[j], a[i]);")]
    [InlineData("(a, b) = (b, a % b);")]
    [InlineData("var (a, b) = Pair();")]
    [InlineData("pair = (x, y);")]
    [InlineData("a = new Point { X = 1, Y = 2 };")]
    [InlineData("return p ? 1 : 2;")]
    [InlineData("// (a, b) = (x, y);")]
    public void Check_SwapDeconstructionOrSingleStep_FindsNothing(string statement) => Assert.Empty(Check(statement));

    private static IEnumerable<Finding> Check(string source) => PlainCode.Check(CSharpSyntaxTree.ParseText(source).GetRoot());
}
