using System.IO.Compression;

namespace DemoFl.Tests;

/// <summary>Writes minimal valid Excel workbooks.</summary>
internal static class Workbook
{
    /// <summary>The first row of a sheet with two columns.</summary>
    public const string Names =
        "<row r=\"1\"><c r=\"A1\" t=\"inlineStr\"><is><t>dose</t></is></c><c r=\"B1\" t=\"inlineStr\"><is><t>kind</t></is></c></row>";

    private const int FirstCustomFormat = 164;
    private const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
    private const string Relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    private const string Package = "http://schemas.openxmlformats.org/package/2006/relationships";

    /// <summary>Writes sheets of rows in SpreadsheetML, and returns the path.</summary>
    public static string Write(string path, params (string Name, string Rows)[] sheets) => Write(path, "", [], sheets);

    /// <summary>Writes a workbook with extra elements, such as <c>calcPr</c>. Cell style 1 has the first number format.</summary>
    public static string Write(string path, string settings, string[] formats, params (string Name, string Rows)[] sheets)
    {
        using var zip = new ZipArchive(File.Create(path), ZipArchiveMode.Create);
        Add(
            "_rels/.rels",
            $"<Relationships xmlns=\"{Package}\"><Relationship Id=\"r1\" Type=\"{Relations}/officeDocument\" Target=\"xl/workbook.xml\"/></Relationships>"
        );
        Add(
            "xl/workbook.xml",
            $"<workbook xmlns=\"{Main}\" xmlns:r=\"{Relations}\">{settings}<sheets>{Each((s, i) => $"<sheet name=\"{s.Name}\" sheetId=\"{i}\" r:id=\"r{i}\"/>")}</sheets></workbook>"
        );
        Add(
            "xl/_rels/workbook.xml.rels",
            $"<Relationships xmlns=\"{Package}\">{Each((_, i) => $"<Relationship Id=\"r{i}\" Type=\"{Relations}/worksheet\" Target=\"worksheets/sheet{i}.xml\"/>")}"
                + $"<Relationship Id=\"s\" Type=\"{Relations}/styles\" Target=\"styles.xml\"/></Relationships>"
        );
        string codes = string.Concat(formats.Select((format, i) => $"<numFmt numFmtId='{FirstCustomFormat + i}' formatCode='{format}'/>"));
        string styles = string.Concat(formats.Select((_, i) => $"<xf numFmtId='{FirstCustomFormat + i}' applyNumberFormat='1'/>"));
        Add(
            "xl/styles.xml",
            $"<styleSheet xmlns='{Main}'><numFmts>{codes}</numFmts><cellXfs><xf numFmtId='0'/>{styles}</cellXfs></styleSheet>"
        );
        for (int i = 0; i < sheets.Length; i++)
        {
            Add($"xl/worksheets/sheet{i + 1}.xml", $"<worksheet xmlns=\"{Main}\"><sheetData>{sheets[i].Rows}</sheetData></worksheet>");
        }

        return path;

        string Each(Func<(string Name, string Rows), int, string> text) => string.Concat(sheets.Select((s, i) => text(s, i + 1)));

        void Add(string name, string content)
        {
            using var entry = new StreamWriter(zip.CreateEntry(name).Open());
            entry.Write(content);
        }
    }
}
