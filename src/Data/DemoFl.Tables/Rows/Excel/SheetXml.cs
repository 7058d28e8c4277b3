using System.Globalization;
using System.IO.Compression;
using System.Xml;
using System.Xml.Linq;

namespace DemoFl.Tables;

/// <summary>Follows a sheet's XML for two things that ExcelDataReader hides: formulas, and the number behind a time.</summary>
internal sealed class SheetXml : IDisposable
{
    private readonly ZipArchiveEntry? _sheet;
    private readonly bool _recalculatesOnLoad;
    private readonly IEnumerator<StoredCell> _cells;
    private bool? _areAllResultsZero;
    private bool _hasCell;

    public SheetXml(ZipArchive package, string name)
    {
        var workbook = Elements("xl/workbook.xml");
        string? id = Attribute(workbook["sheet"].FirstOrDefault(sheet => Attribute(sheet, "name") == name), "id");
        var link = Elements("xl/_rels/workbook.xml.rels")["Relationship"].FirstOrDefault(r => Attribute(r, "Id") == id);
        _sheet = Attribute(link, "Target") is { } target ? Entry(target.StartsWith('/') ? target[1..] : $"xl/{target}") : null;
        _recalculatesOnLoad = Attribute(workbook["calcPr"].FirstOrDefault(), "fullCalcOnLoad") is "1" or "true";
        _cells = Cells().GetEnumerator();
        _hasCell = _cells.MoveNext();

        ZipArchiveEntry? Entry(string path) =>
            package.Entries.FirstOrDefault(e => e.FullName.Replace('\\', '/').Equals(path, StringComparison.OrdinalIgnoreCase));

        ILookup<string, XElement> Elements(string path)
        {
            using var xml = Open(Entry(path));
            return (xml is null ? [] : XElement.Load(xml).Descendants()).ToLookup(e => e.Name.LocalName);
        }
    }

    /// <summary>Gets a cell; an empty one if it is not stored or the workbook is binary. Cells must be requested in order.</summary>
    public StoredCell At(int row, int column)
    {
        while (_hasCell && (_cells.Current.Row, _cells.Current.Column).CompareTo((row, column)) < 0)
        {
            _hasCell = _cells.MoveNext();
        }

        return _hasCell && (_cells.Current.Row, _cells.Current.Column) == (row, column) ? _cells.Current : default;
    }

    /// <summary>Whether a formula was never calculated. openpyxl saves no result; XlsxWriter saves 0 for all of them.</summary>
    public bool LacksResult(StoredCell cell)
    {
        if (!cell.IsFormula)
        {
            return false;
        }

        if (cell.Value is null)
        {
            return true;
        }

        if (!_recalculatesOnLoad)
        {
            return false;
        }

        _areAllResultsZero ??= Cells().All(c => !c.IsFormula || c.Value is null or "0");
        return _areAllResultsZero.Value;
    }

    public void Dispose() => _cells.Dispose();

    private static XmlReader? Open(ZipArchiveEntry? entry) =>
        entry is null ? null : XmlReader.Create(entry.Open(), new XmlReaderSettings { CloseInput = true, CheckCharacters = false });

    private static string? Attribute(XElement? element, string name) =>
        element?.Attributes().FirstOrDefault(a => a.Name.LocalName == name)?.Value;

    private static int ColumnOf(string reference) =>
        reference.TakeWhile(char.IsAsciiLetter).Aggregate(0, (column, letter) => (26 * column) + char.ToUpperInvariant(letter) - 'A' + 1)
        - 1;

    private static StoredCell ReadCell(XmlReader xml, int row, int column)
    {
        var cell = new StoredCell(row, column, IsFormula: false, Value: null);
        bool isText = xml.GetAttribute("t") is "str" or "inlineStr",
            inValue = false;
        for (int depth = xml.Depth; xml.Read() && xml.Depth > depth; )
        {
            if (xml.NodeType == XmlNodeType.Element)
            {
                // Only a text result can be empty.
                inValue = xml.LocalName is "v" or "t";
                cell = cell with { IsFormula = cell.IsFormula || xml.LocalName == "f", Value = inValue && isText ? "" : cell.Value };
            }
            else if (inValue && xml.NodeType == XmlNodeType.Text)
            {
                cell = cell with { Value = xml.Value };
            }
        }

        return cell;
    }

    private IEnumerable<StoredCell> Cells()
    {
        using var xml = Open(_sheet);
        for (int row = 0, column = -1; xml?.Read() == true; )
        {
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "row" })
            {
                row = int.TryParse(xml.GetAttribute("r"), CultureInfo.InvariantCulture, out int given) ? given : row + 1;
                column = -1;
            }
            else if (xml is { NodeType: XmlNodeType.Element, LocalName: "c" })
            {
                column = xml.GetAttribute("r") is { } reference ? ColumnOf(reference) : column + 1;
                if (!xml.IsEmptyElement)
                {
                    yield return ReadCell(xml, row, column);
                }
            }
        }
    }
}
