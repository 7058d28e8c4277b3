using System.Text;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// Tells a quoted cell with line breaks from the rows between two quotation marks that are only text, such as an inch mark in an export
/// that quotes nothing. Both are valid CSV, but only the latter has lines like the table's first rows. Not thread-safe.
/// </summary>
internal sealed partial class StrayQuotes(char separator)
{
    private const int SampledRows = 50;

    /// <summary>So many enclosed rows decide alone, whatever the lines with the marks look like.</summary>
    private const int DecisiveRows = 3;

    /// <summary>A row has more than this many cells that fit their column for each that does not.</summary>
    private const int FitsPerMisfit = 3;

    private const string NumberShape = "0";

    /// <summary>The sampled rows that are not yet split into cells, which most tables never need.</summary>
    private readonly Queue<byte[]> _unsplit = [];
    private readonly List<Column> _columns = [];
    private readonly HashSet<int> _widths = [];
    private int _sampled;

    /// <summary>Takes the text of the table's next row.</summary>
    public void Add(ReadOnlySpan<byte> row)
    {
        // Titles and empty lines say nothing about the columns.
        if (_sampled < SampledRows && row.Contains((byte)separator))
        {
            _unsplit.Enqueue(row.ToArray());
            _sampled++;
        }
    }

    /// <summary>Whether a cell's text would be rows of the table if no quote were special.</summary>
    /// <param name="cell">A cell of the row that was added last.</param>
    /// <param name="width">The number of cells in that row.</param>
    public bool EncloseRows(MultilineCell cell, int width)
    {
        SplitSample();
        string[] lines = cell.Text.Split(['\n', '\r']);
        string[][] inner = [.. lines[1..^1].Where(line => line is not "").Select(CellsOf)];
        int rows = inner.Count(cells => HasWidthOfRow(cells) && FitColumns(cells));
        if (2 * rows < inner.Length)
        {
            return false;
        }

        // The cells after the opening mark and those before the closing one make one more row. A note may have separators of its own.
        string[] opening = CellsOf(lines[0]);
        string[] closing = CellsOf(lines[^1]);
        int after = width - cell.Column - 1;
        bool areWhole = opening.Length > after && closing.Length > cell.Column;
        string[] joined = areWhole ? [.. closing[..cell.Column], "", .. opening[^after..]] : [];
        return rows >= DecisiveRows || FitColumns(joined);
    }

    /// <summary>Equal for all numbers, and for cells that differ only in their digits, as dates and serial numbers do.</summary>
    private static string ShapeOf(string cell) => NumberParser.Read(cell) is null ? DigitRuns().Replace(cell, "9") : NumberShape;

    [GeneratedRegex("[0-9]+")]
    private static partial Regex DigitRuns();

    private string[] CellsOf(string line) => line.Split(separator, StringSplitOptions.TrimEntries);

    /// <summary>Empty cells at the end may be surplus.</summary>
    private bool HasWidthOfRow(string[] cells)
    {
        int filled = Array.FindLastIndex(cells, cell => cell is not "") + 1;
        return _widths.Any(width => filled <= width && width <= cells.Length);
    }

    /// <summary>Commas in prose can give a line the width of a row, but hardly its numbers and categories in the same places.</summary>
    private bool FitColumns(string[] cells)
    {
        int fits = 0;
        int misfits = 0;
        foreach (var (cell, column) in cells.Zip(_columns).Where(pair => !MissingValue.Is(pair.First)))
        {
            string shape = ShapeOf(cell);
            fits += column.Shapes.Contains(shape) ? 1 : 0;
            misfits += !column.Shapes.Contains(shape) && (column.IsNumeric || shape == NumberShape) ? 1 : 0;
        }

        return fits > FitsPerMisfit * misfits;
    }

    private void SplitSample()
    {
        while (_unsplit.TryDequeue(out byte[]? text))
        {
            var row = new Row();
            new LineSplitter((byte)separator).Split(text, isAll: true, row);
            _widths.Add(row.Count);
            for (int i = 0; i < row.Count; i++)
            {
                if (i == _columns.Count)
                {
                    _columns.Add(new Column());
                }

                _columns[i].Add(Encoding.Latin1.GetString(row[i]));
            }
        }
    }

    private sealed class Column
    {
        private int _numbers;
        private int _values;

        public HashSet<string> Shapes { get; } = [];

        /// <summary>The header is among the values, so one number beside it suffices.</summary>
        public bool IsNumeric => _numbers > 0 && 2 * _numbers >= _values;

        public void Add(string cell)
        {
            if (!MissingValue.Is(cell))
            {
                string shape = ShapeOf(cell);
                Shapes.Add(shape);
                _values++;
                _numbers += shape == NumberShape ? 1 : 0;
            }
        }
    }
}
