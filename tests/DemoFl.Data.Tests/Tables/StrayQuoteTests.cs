namespace DemoFl.Tables.Tests;

/// <summary>Quotation marks that are only text never swallow rows, and a quoted cell may still span lines.</summary>
public sealed class StrayQuoteTests : FolderTests
{
    [Theory]
    [InlineData("age,note,mm\n40,,120\n41,\"tired,121\n42,,122\n43,5'7\",123\n44,,124\n", 5)]
    [InlineData("age;mm;note\r\n40;120;\r\n41;121;\"tired\r\n42;NA;fine\r\n43;123;5'7\"\r\n", 5)]
    [InlineData("note\tage\nfine\t40\n\"tired\t41\n5'7\" tall\t42\n", 4)]
    [InlineData("age,ward,mm\n40,icu,120\n41,\",121\n42,\",122\n", 4)]
    [InlineData("sex,ward,note\nf,icu,\nf,icu,\"tired\nf,er,\nm,icu,tall\"\n", 5)]
    [InlineData("age,note,mm\n40,\"a, b\",120\n41,\"c, d,121\n42,\"e, f\",122\n", 4)]
    public void Read_MarksThatEncloseRows_IsRefusedWithBothLines(string text, int last) =>
        Assert.Contains($"marks in line 3 and line {last} ", Cells.Refusal(Folder.Write("t.csv", text)), StringComparison.Ordinal);

    [Theory]
    [InlineData("age,note,mm", "41,\"tired\nslept 12 h\",121", "41|tired\nslept 12 h|121")]
    [InlineData("age,note,mm", "41,\"readings:\n42,,122\n43,,123\nend\",121", "41|readings:\n42,,122\n43,,123\nend|121")]
    [InlineData("age,name,address", "41,Ann,\"Main St 1\nTown, State, 12345\"", "41|Ann|Main St 1\nTown, State, 12345")]
    [InlineData("label,text", "spam,\"Hello\nbuy now, cheap\nbye, Bob\"", "spam|Hello\nbuy now, cheap\nbye, Bob")]
    [InlineData("age,note", "41,\"said \"\"no\"\"\n5'7\"\"\"", "41|said \"no\"\n5'7\"")]
    public void Read_AQuotedCellWithLineBreaks_IsOneCell(string header, string row, string expected) =>
        Assert.Equal([expected, expected], Cells.Of(Folder.Write("t.csv", $"{header}\n{row}\n{row}\n"), new(HasNames: true))[1..]);
}
