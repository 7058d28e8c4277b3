using System.Text;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests;

public sealed class SettingsEncodingTests : FolderTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void Read_UnicodeWithOrWithoutByteOrderMark_GivesTheSameValues(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Assert.All(["", "\uFEFF"], mark =>
        {
            Assert.Equal("csv:Łódź.csv", JobFile.Read(Folder.Write("job.yaml", encoding.GetBytes($"{mark}data: Łódź.csv\r\n")), []).Data);
            Assert.Equal(["Größe"], PolicyReader.Read(Folder.Write("policy.yaml", encoding.GetBytes($"{mark}columns: Größe"))).Columns);
        });
    }

    [Fact]
    public void Read_CodePageOnlyInComments_IsAccepted() =>
        Assert.Equal(7, JobFile.Read(Folder.Write("job.yaml", Encoding.Latin1.GetBytes("# Zürich\nrounds: 7 # für alle\n")), []).Rounds);

    [Fact]
    public void Read_CodePageInAValue_NamesTheLineAndTheEncoding()
    {
        string path = Folder.Write("policy.yaml", Encoding.Latin1.GetBytes("# Zürich\r\ncolumns: [Größe]\r\n"));
        var error = Assert.Throws<SettingsException>(() => PolicyReader.Read(path));
        Assert.StartsWith($"{path}:2: the encoding is not UTF-8", error.Message, StringComparison.Ordinal);
    }
}
