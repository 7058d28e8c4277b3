using System.Text;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// A table's rows as lines of CSV with their cells unchanged, for commands that divide or convert a table. Only the label is interpreted,
/// so the other columns may hold text, dates and missing values.
/// </summary>
internal sealed class TableCopy
{
    private readonly List<byte[]> _lines = [];
    private readonly byte[] _heading;
    private readonly char _separator;

    /// <param name="table">A table of which no row has been read.</param>
    /// <param name="rows">Its data rows.</param>
    /// <param name="labelColumn">The label's column.</param>
    /// <param name="classes">The declared classes.</param>
    /// <param name="keepsOrder">Whether the label stays in its column. Otherwise it moves to the end.</param>
    /// <param name="person">The column of persons.</param>
    /// <exception cref="InvalidDataException">The table is malformed, or a label is no class.</exception>
    public TableCopy(TableReader table, DataRows rows, int labelColumn, ClassList classes, bool keepsOrder, PersonChoice person)
    {
        int[] all = [.. Enumerable.Range(0, table.Columns.Count)];
        int[] order = keepsOrder ? all : [.. all.Where(column => column != labelColumn), labelColumn];
        var mark = all.Select(column => table.NumbersOf(column).Mark).Distinct().ToArray() is [var only] ? only : DecimalMark.Unknown;
        _separator = table.HasSemicolons || mark == DecimalMark.Comma ? ';' : ',';
        _heading = Line(order.Select(column => FormulaGuard.Guarded(TableExamples.NameOf(table, column, labelColumn))));

        var labels = new ClassLabels(table.Path);
        bool needsMark = _separator == ';';
        var persons = new PersonReader(table, person);
        while (rows.Read())
        {
            persons.Add();
            labels.Add(TableExamples.LabelOf(table, labelColumn), table.Line);
            string[] cells = [.. order.Select(column => column == labelColumn ? LabelCell(table, column) : table.CopyOf(column))];
            needsMark =
                needsMark
                || Array.Exists(cells, cell => cell.Contains(',', StringComparison.Ordinal) && NumberParser.Read(cell) is not null);
            _lines.Add(Line(cells));
        }

        var (numbers, count, names) = _lines.Count > 0 ? labels.Number(table.Classes, classes) : throw TableExamples.NoRows(table.Path);
        Labels = new Dataset(new FeatureRows(0, []), numbers, count, TableExamples.NamesOf(table, all, labelColumn, names))
        {
            Persons = persons.FindForJob(hasEpsilon: false),
        };
        LabelColumn = Array.IndexOf(order, labelColumn);
        Mark = needsMark ? mark : DecimalMark.Unknown;
    }

    /// <summary>The labels and names of all rows. It has no features.</summary>
    public Dataset Labels { get; }

    /// <summary>The label's position in a line.</summary>
    public int LabelColumn { get; }

    /// <summary>The decimal mark, if a part of the rows may not show it.</summary>
    public DecimalMark Mark { get; }

    /// <summary>Writes the header, and the rows of a view of <see cref="Labels"/>.</summary>
    public void Write(Stream file, Dataset part)
    {
        file.Write(_heading);
        for (int i = 0; i < part.Count; i++)
        {
            file.Write(_lines[part.RowOf(i)]);
        }
    }

    /// <summary>A scikit-learn file names its classes in its first line, which a copy replaces with a header.</summary>
    private static string LabelCell(TableReader table, int column)
    {
        if (table.Classes.Count == 0)
        {
            return table.CopyOf(column);
        }

        var label = table.PeekNumber(column);
        bool isClassIndex = label >= 0 && label < table.Classes.Count;
        return isClassIndex ? FormulaGuard.Guarded(table.Classes[(int)label]) : table.CopyOf(column);
    }

    private byte[] Line(IEnumerable<string> cells) =>
        Encoding.UTF8.GetBytes(string.Join(_separator, cells.Select(cell => FormulaGuard.Quoted(cell, _separator))) + '\n');
}
