using System.Text;

namespace DemoFl.Tables;

/// <summary>Advances a table over its data rows, skipping further headers, units and totals, and reports what it left out.</summary>
/// <param name="table">A table of which no row has been read. The caller disposes it.</param>
/// <param name="options">The options with which it was opened.</param>
/// <param name="keepsTotals">Whether rows that look like totals are data.</param>
/// <param name="keepsFirstRow">Whether a first row that looks like units or more names is data.</param>
internal sealed class DataRows(TableReader table, TableOptions? options, bool keepsTotals = false, bool keepsFirstRow = false) : IDisposable
{
    private const int LinesShown = 8;

    private readonly string?[]? _units = keepsFirstRow ? null : UnitsRow.Of(table);
    private readonly TotalsRows _totals = new(table, options);
    private readonly List<int> _totalLines = [];
    private readonly byte[] _lastName = Encoding.UTF8.GetBytes(table.Columns is [.., var last] ? last : "");
    private int? _unitsLine;
    private int _lastLine;

    /// <summary>Whether totals are read as data. Under an epsilon, other rows must not decide whether a row counts.</summary>
    public bool OnlyNotesTotals { get; set; }

    /// <summary>The line of the last row, if it is read as data although nothing but a label such as "Total" names it.</summary>
    public int? ClosingSummaryLine => _totals.Doubtful.Any(row => row.Line == _lastLine && TotalsRows.IsBare(row.Label)) ? _lastLine : null;

    private int? SecondHeadingLine => _units is null && !keepsFirstRow ? table.SecondHeadingLine : null;

    /// <summary>A column's unit according to the units row, or null.</summary>
    public string? UnitOf(int column) => _units?[column];

    public bool Read()
    {
        while (table.Read())
        {
            if (table.Current.IsBlankFrom(0))
            {
                return true;
            }

            _lastLine = table.Line;
            bool isTotal = !keepsTotals && _totals.IsCurrent();
            if (table.Line == SecondHeadingLine || RepeatsHeader())
            {
                continue;
            }

            if (_units is not null && _unitsLine is null)
            {
                _unitsLine = table.Line;
            }
            else if (isTotal)
            {
                _totalLines.Add(table.Line);
                if (OnlyNotesTotals)
                {
                    return true;
                }
            }
            else
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Sentences for the owner about the rows read so far.</summary>
    public IEnumerable<Diagnostic> Notes() =>
        table.HasRowIndex
            ? RowNotes()
                .Prepend(
                    TableCodes.RowIndexSkipped.Of("The first column has no name and is skipped as a row index. Name it to learn from it.")
                )
            : RowNotes();

    /// <summary>The notes about skipped and doubtful rows.</summary>
    public IEnumerable<Diagnostic> RowNotes()
    {
        if (_unitsLine is not null)
        {
            string units = string.Join(", ", _units!.OfType<string>().Take(LinesShown));
            yield return TableCodes.UnitsRowSkipped.Of(
                $"Line {_unitsLine} is skipped as a row of units ({units}). "
                    + "If that is wrong, put \"keepFirstRow\": true into the mapping."
            );
        }

        if (SecondHeadingLine is { } second)
        {
            yield return TableCodes.SecondHeaderRow.Of(
                $"Line {second} is skipped as a second row of the header. Remove it, or join the two rows. "
                    + "If it is data, put \"keepFirstRow\": true into the mapping."
            );
        }

        if (_totalLines.Count > 0)
        {
            string lines = string.Join(", ", _totalLines.Take(LinesShown)) + (_totalLines.Count > LinesShown ? ", ..." : "");
            string subject = _totalLines.Count == 1 ? $"Line {lines} is" : $"Lines {lines} are";
            yield return OnlyNotesTotals
                ? TableCodes.TotalsReadAsData.Of(
                    $"{subject} like totals of the rows above, but read as data, because under an epsilon no row may depend on others. "
                        + "Remove totals from the table, or if that is wrong, put \"keepTotals\": true into the mapping."
                )
                : TableCodes.TotalsSkipped.Of(
                    $"{subject} skipped as totals of the rows above. If that is wrong, put \"keepTotals\": true into the mapping."
                );
        }

        foreach (var (label, line) in _totals.Doubtful.Take(LinesShown))
        {
            yield return TableCodes.TotalsReadAsData.Of(
                $"line {line}",
                $"Line {line} begins with '{label}', but does not match the totals of the rows above, so it is read as data. "
                    + "Remove it if it is a summary."
            );
        }
    }

    public void Dispose() => _totals.Dispose();

    /// <summary>Whether the current row has the columns' names again, as where exports were joined.</summary>
    private bool RepeatsHeader()
    {
        int last = table.Columns.Count - 1;
        bool mayRepeat = table.HasNames && !table.HasNulls && last > 0;
        if (!mayRepeat || table.ProblemOf(last) is not null || !table.CellOf(last).SequenceEqual(_lastName))
        {
            return false;
        }

        // A joined file keeps its byte order mark.
        bool IsName(int column) => table.ProblemOf(column) is null && table.TextOf(column).TrimStart('\uFEFF') == table.Columns[column];
        return Enumerable.Range(0, last).All(IsName) && table.Columns.Any(name => NumberParser.Read(name) is null);
    }
}
