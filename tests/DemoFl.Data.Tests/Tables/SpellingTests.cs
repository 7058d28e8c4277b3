using System.IO.Compression;
using System.Text;

namespace DemoFl.Tables.Tests;

/// <summary>Every dialect and encoding of one table gives the same columns and cells.</summary>
public sealed class SpellingTests : FolderTests
{
    private const string Clean = "dose,age,weight,recovered\n5.5,40,70.25,yes\n-4.5,41,1234.5,no\n5.25,42,81,yes\n";
    private const string German = "dose;age;weight;recovered\n5,5;40;70,25;yes\n-4,5;41;1234,5;no\n5,25;42;81;yes\n";

    private static readonly string[] Expected = ["dose|age|weight|recovered", "5.5|40|70.25|yes", "-4.5|41|1234.5|no", "5.25|42|81|yes"];

    private static readonly Dictionary<string, byte[]> Spellings = new Dictionary<string, string>
    {
        ["clean"] = Clean,
        ["CRLF"] = Clean.Replace("\n", "\r\n", StringComparison.Ordinal),
        ["CR"] = Clean.Replace('\n', '\r'),
        ["no line break at the end"] = Clean.TrimEnd('\n'),
        ["blank lines"] = Clean.Replace("\n5.25", "\n\n   \n,,,\n5.25", StringComparison.Ordinal) + "\n\n,,,\n",
        ["semicolons"] = Clean.Replace(',', ';'),
        ["tabs"] = Clean.Replace(',', '\t'),
        ["bars"] = Clean.Replace(',', '|'),
        ["a space behind each comma"] = Clean.Replace(",", ", ", StringComparison.Ordinal),
        ["all in quotes"] =
            $"\"{Clean.TrimEnd('\n').Replace(",", "\",\"", StringComparison.Ordinal).Replace("\n", "\"\n\"", StringComparison.Ordinal)}\"",
        ["Excel's line for the separator"] = "sep=;\r\n" + Clean.Replace(',', ';').Replace("\n", "\r\n", StringComparison.Ordinal),
        ["Excel's line in quotes"] = "\"sep=,\"\n" + Clean,
        ["a title"] = "Ward 3\n\n" + Clean,
        ["a title in the width of the table"] = "Ward 3,,,\n,,,\n" + Clean,
        ["notes"] = "# Exported: 2019-05-06\n# By: A. Smith, B. Jones\n" + Clean,
        ["a separator at the end"] = Clean.Replace("\n", ",\n", StringComparison.Ordinal),
        ["a separator at the end of the rows"] = Clean
            .Replace("\n", ",\n", StringComparison.Ordinal)
            .Replace("recovered,", "recovered", StringComparison.Ordinal),
        ["an empty column"] = Clean
            .Replace(",weight", ",,weight", StringComparison.Ordinal)
            .Replace(",70", ",,70", StringComparison.Ordinal)
            .Replace(",1234", ",,1234", StringComparison.Ordinal)
            .Replace(",81", ",,81", StringComparison.Ordinal),
        ["row numbers of pandas"] = ",dose,age,weight,recovered\n0,5.5,40,70.25,yes\n1,-4.5,41,1234.5,no\n2,5.25,42,81,yes\n",
        ["row numbers of pandas, read and saved again"] =
            "Unnamed: 0,dose,age,weight,recovered\n0,5.5,40,70.25,yes\n1,-4.5,41,1234.5,no\n2,5.25,42,81,yes\n",
        ["row names of R"] =
            "\"\",\"dose\",\"age\",\"weight\",\"recovered\"\n\"St. Mary\",5.5,40,70.25,\"yes\"\n\"b\",-4.5,41,1234.5,\"no\"\n\"c\",5.25,42,81,\"yes\"\n",
        ["decimal commas"] = German,
        ["decimal commas and thousands by points"] = German.Replace("1234,5", "1.234,5", StringComparison.Ordinal),
        ["decimal commas and thousands by spaces"] = German.Replace("1234,5", "1\u00a0234,5", StringComparison.Ordinal),
        ["decimal commas in quotes between commas"] =
            "dose,age,weight,recovered\n\"5,5\",40,\"70,25\",yes\n\"-4,5\",41,\"1234,5\",no\n\"5,25\",42,81,yes\n",
        ["thousands by commas"] = Clean.Replace("1234.5", "\"1,234.5\"", StringComparison.Ordinal),
        ["thousands by apostrophes"] = Clean.Replace("1234.5", "1'234.5", StringComparison.Ordinal),
        ["a typographic minus"] = Clean.Replace('-', '\u2212'),
        ["exponents"] = Clean.Replace("5.5", "5.5E+00", StringComparison.Ordinal),
        ["cells marked as text"] = Clean.Replace("-4.5", "'-4.5", StringComparison.Ordinal),
    }.ToDictionary(s => s.Key, s => Encoding.UTF8.GetBytes(s.Value));

    static SpellingTests()
    {
        byte[] tabs = Spellings["tabs"];
        Spellings["UTF-8 with its mark"] = [.. Encoding.UTF8.Preamble, .. Spellings["clean"]];
        Spellings["Excel's Unicode text"] = [.. Encoding.Unicode.Preamble, .. Encoding.Convert(Encoding.UTF8, Encoding.Unicode, tabs)];
        Spellings["UTF-16, the other way round"] =
        [
            .. Encoding.BigEndianUnicode.Preamble,
            .. Encoding.Convert(Encoding.UTF8, Encoding.BigEndianUnicode, tabs),
        ];
        Spellings["UTF-16 without its mark"] = Encoding.Convert(Encoding.UTF8, Encoding.Unicode, tabs);
        Spellings["Windows-1252, thousands by its space"] = Encoding.Latin1.GetBytes(
            German.Replace("1234,5", "1\u00a0234,5", StringComparison.Ordinal)
        );
        Spellings["gzip"] = Gzip(Spellings["clean"]);
        Spellings["gzip in several members"] = [.. Gzip(Spellings["clean"][..40]), .. Gzip([]), .. Gzip(Spellings["clean"][40..])];
    }

    public static TheoryData<string> Names => [.. Spellings.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Read_AnySpelling_GivesTheCleanTable(string spelling)
    {
        File.WriteAllBytes(Folder["table.csv"], Spellings[spelling]);
        Assert.Equal(Expected, Cells.Of(Folder["table.csv"]));
    }

    [Theory]
    [InlineData("Zürich")]
    [InlineData("Genève")]
    [InlineData("Größe")]
    [InlineData("°C")]
    [InlineData("µg/L")]
    [InlineData("São Paulo")]
    [InlineData("España")]
    [InlineData("Malmö")]
    [InlineData("København")]
    [InlineData("1\u00a0234,5")]
    [InlineData("€")]
    [InlineData("décédé")]
    public void Read_WesternTableWithOneAccentedValue_KeepsIt(string value)
    {
        var rows = Enumerable.Range(0, 200).Select(row => $"{row};{(row % 3 == 0 ? value : "other")};{40 + (row % 30)}\n");
        var western = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;
        File.WriteAllBytes(Folder["table.csv"], western.GetBytes($"id;place;age\n{string.Concat(rows)}"));

        using var table = TableReader.Open(Folder["table.csv"], new TableOptions());

        Assert.True(table.Read());
        Assert.Equal(value, table.TextOf(1));
    }

    [Fact]
    public void Read_ExportsInTwoEncodingsAppended_KeepsTheAccentsOfBoth()
    {
        byte[] first = Encoding.UTF8.GetBytes("town,age\nZürich,40\n");
        byte[] second = Encoding.Latin1.GetBytes("Genève,41\n");
        File.WriteAllBytes(Folder["table.csv"], [.. first, .. second]);

        Assert.Equal(["town|age", "Zürich|40", "Genève|41"], Cells.Of(Folder["table.csv"]));
    }

    private static byte[] Gzip(byte[] content)
    {
        using var buffer = new MemoryStream();
        using (var gzip = new GZipStream(buffer, CompressionLevel.Optimal))
        {
            gzip.Write(content);
        }

        return buffer.ToArray();
    }
}
