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
    [InlineData("age,note,mm\n40,,120\n41,\"tired, dizzy,121\n42,,122\n43,5'7\",123\n", 5)]
    [InlineData("age,note,mm\n40,,120\n41,\"tired, dizzy,121\n42,tall, 5'7\",123\n", 4)]
    [InlineData("age,note,mm\n40,,120,\n41,\"tired,121\n42,,122\n43,5'7\",123\n", 5)]
    [InlineData("age,note,mm,\n40,,120\n41,\"tired,121\n42,,122\n43,5'7\",123\n", 5)]
    [InlineData("age,note,mm\n40,,120\nNA,\"tired,NA\n42,,122\n43,5'7\",123\n", 5)]
    [InlineData("age,note,mm\n40,,120\n41,\"tired\n42,,122\n43,,123\n44,,124\n45,5'7\",125\n", 7)]
    [InlineData("age\tward\tmm\n40\ticu\t120\n41\t\"\t121\n42\t\"\t122\n", 4)]
    [InlineData("id,seen,note\nP1,2020-01-05,\nP2,2020-02-06,\"tired\nP3,2021-03-07,5'7\"\n", 4)]
    public void Read_MarksThatEncloseRows_IsRefusedWithBothLines(string text, int last) =>
        Assert.Contains($"marks in line 3 and line {last} ", Cells.Refusal(Folder.Write("t.csv", text)), StringComparison.Ordinal);

    [Theory]
    [InlineData("age,note,mm", "41,\"tired\nslept 12 h\",121", "41|tired\nslept 12 h|121")]
    [InlineData("age,note,mm", "41,\"readings:\n42,,122\n43,,123\nend\",121", "41|readings:\n42,,122\n43,,123\nend|121")]
    [InlineData("age,name,address", "41,Ann,\"Main St 1\nTown, State, 12345\"", "41|Ann|Main St 1\nTown, State, 12345")]
    [InlineData("label,text", "spam,\"Hello\nbuy now, cheap\nbye, Bob\"", "spam|Hello\nbuy now, cheap\nbye, Bob")]
    [InlineData("age,note", "41,\"said \"\"no\"\"\n5'7\"\"\"", "41|said \"no\"\n5'7\"")]
    [InlineData("age,mm,note", "41,129.3,\"BP:\n08:00,120,80\n12:00,125,82\"", "41|129.3|BP:\n08:00,120,80\n12:00,125,82")]
    [InlineData("age,mm,note", "63,141.1,\"Flat 2\n10 High St, Leeds LS1, UK\"", "63|141.1|Flat 2\n10 High St, Leeds LS1, UK")]
    [InlineData("text,label", "\"Dear Ann,\nbye\",1", "Dear Ann,\nbye|1")]
    public void Read_AQuotedCellWithLineBreaks_IsOneCell(string header, string row, string expected) =>
        Assert.Equal([expected, expected], Cells.Of(Folder.Write("t.csv", $"{header}\n{row}\n{row}\n"), new(HasNames: true))[1..]);
}
