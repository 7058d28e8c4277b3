using System.IO.Compression;
using System.Text;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Files of statistics packages are named, with a way to export them. The contents are the first bytes of real files.</summary>
public sealed class StatisticalFormatTests : FolderTests
{
    [Theory]
    [InlineData("ward.csv", "r\u0002\u0001\0\u0003\0<\0\0\0", "a Stata file", "read_stata")]
    [InlineData("ward.csv", "<stata_dta><header><release>118", "a Stata file", "export delimited")]
    [InlineData("ward", "\0\0\0\0\0\0\0\0\0\0\0\0\u00C2\u00EA\u0081`", "a SAS file", "read_sas")]
    [InlineData("ward", "HEADER RECORD*******LIBRARY HEADER RECORD!!!!!!!", "a SAS file", "PROC EXPORT")]
    [InlineData("ward", "$FL3@(#) IBM SPSS", "an SPSS file", "read_spss")]
    [InlineData("ward", "ARROW1\0\0\u00FF\u00FF\u00FF\u00FF", "a Feather (Arrow) file", "read_feather")]
    [InlineData("ward", "FEA1\0\0\0\0", "a Feather (Arrow) file", "read_feather")]
    [InlineData("ward", "\u00FF\u00FF\u00FF\u00FFx\0\0\0", "an Arrow stream", "read_ipc_stream")]
    [InlineData("ward.gz", "X\n\0\0\0\u0003", "an R file", "readRDS")]
    [InlineData("ward.gz", "RDX3\nX\n\0", "an R workspace", "load(FILE)")]
    [InlineData("ward.RData", "\u00FD7zXZ\0\0\u0001", "an R workspace", "load(FILE)")]
    [InlineData("ward.sas7bdat", "\0\u0001 of another version", "a SAS file", "read_sas")]
    public void Open_FileOfAPackage_NamesItAndItsExport(string name, string content, string format, string export)
    {
        using (var file = File.Create(Folder[name]))
        using (Stream stream = name.EndsWith(".gz", StringComparison.Ordinal) ? new GZipStream(file, CompressionLevel.Fastest) : file)
        {
            stream.Write(Encoding.Latin1.GetBytes(content));
        }

        string message = Cells.Refusal(Folder[name]);
        Assert.StartsWith($"{Folder[name]} is {format}, which is not read; export it ", message, StringComparison.Ordinal);
        Assert.Contains(export, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void Open_TextWithTheNameOfAPackage_IsRead(string encoding)
    {
        File.WriteAllText(Folder["ward.dta"], "FEA1,dose\n1,2\n", Encoding.GetEncoding(encoding));
        Assert.Equal(["FEA1|dose", "1|2"], Cells.Of(Folder["ward.dta"]));
    }
}
