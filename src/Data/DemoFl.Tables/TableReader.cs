using System.Globalization;
using System.Numerics;

namespace DemoFl.Tables;

/// <summary>
/// Streams a file as a table of named columns, in bounded memory. Delimiter, encoding, decimal mark and header are detected. Ambiguous
/// input is rejected with its line and the option that resolves it. Not thread-safe.
/// </summary>
internal sealed partial class TableReader : IDisposable
{
    /// <summary>Maximum number of columns.</summary>
    public const int MaxColumns = 65_536;

    /// <summary>Rows read ahead for format detection.</summary>
    private const int FirstLookRows = 1_000;

    private const int FirstLookCells = 1_000_000;
    private const int MaxLettersShown = 40;

    private readonly IRowSource _source;
    private readonly Queue<Row> _first = [];
    private readonly Queue<(int Line, int Cells)> _firstBlank = [];
    private readonly Row _next = new();
    private readonly Heading _heading;
    private readonly TableColumns _columns;
    private readonly ColumnNumbers[] _numbers;
    private Row _row;
    private int _rows;

    private TableReader(string path, IRowSource source, TableOptions options)
    {
        Path = path;
        _source = source;
        _row = _next;
        LookAhead();
        if (_first.Count == 0)
        {
            throw new InvalidDataException($"{path}: the file is empty; name a table with one example a line.");
        }

        Row[] rows = [.. _first];
        _row = rows[0];
        _heading = new HeadingFinder(rows).Find(source.HasNames ?? options.HasNames)
            ?? throw Malformed("the line could be a header or data; say header=yes or header=no");
        _row = rows[Math.Max(0, _heading.Rows - 1)];
        HeadingLine = _row.Line;
        bool mayHaveRuler = HasNames && !HasNulls && rows.Length > _heading.Rows + 1;
        if (mayHaveRuler && LayoutRow.IsShortRuler(rows[_heading.Rows], rows[_heading.Rows + 1]))
        {
            _heading = _heading with { Rows = _heading.Rows + 1 };
        }

        SecondHeadingLine = new HeadingFinder(rows).ContinuesBelow(_heading) ? rows[_heading.Rows].Line : null;
        for (int i = 0; i < _heading.Rows; i++)
        {
            _first.Dequeue();
        }

        _columns = new TableColumns(_heading, _first);
        _numbers = [.. _columns.Positions.Select(_ => new ColumnNumbers(options.Mark, source.Delimiter is not (null or ',')))];
        LearnMarks();
        _haveCodes = [.. Enumerable.Range(0, _numbers.Length).Select(HasCodes)];
        HasRowIndex = _columns.Nameless is [0, ..] && _first.Any(row => !row[0].IsEmpty);
    }

    /// <summary>The file's name, as it was given.</summary>
    public string Path { get; }

    /// <summary>Whether the file names its columns.</summary>
    public bool HasNames => _heading.Names is not null;

    /// <summary>Column names in file order, or 1-based positions without a header. Unnamed index and empty columns are omitted.</summary>
    public IReadOnlyList<string> Columns => _columns.Names;

    /// <summary>Class names from a scikit-learn counts line; otherwise empty.</summary>
    public IReadOnlyList<string> Classes => _heading.Counts?.Classes ?? [];

    /// <summary>The line of the columns' names, or of the first row.</summary>
    public int HeadingLine { get; }

    /// <summary>The current row's 1-based line or sheet row.</summary>
    public int Line => _row.Line;

    /// <summary>Opens a table.</summary>
    /// <exception cref="FileNotFoundException">The file is missing.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a table, or is ambiguous; the message says what to do.</exception>
    public static TableReader Open(string path, TableOptions? options = null)
    {
        options ??= new TableOptions();
        var source = RowSources.Open(path, options);
        try
        {
            return new TableReader(path, source, options);
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    /// <summary>A column's index by exact name, else by a unique case-insensitive match; -1 if absent.</summary>
    /// <exception cref="InvalidDataException">Several columns have that name.</exception>
    public int IndexOf(string name)
    {
        if (!HasNames)
        {
            return -1;
        }

        foreach (var comparison in (StringComparison[])[StringComparison.Ordinal, StringComparison.OrdinalIgnoreCase])
        {
            var namesakes = Columns.Index().Where(column => string.Equals(column.Item, name, comparison));
            int[] found = [.. namesakes.Select(column => column.Index)];
            if (found.Length > 0)
            {
                return found.Length == 1
                    ? found[0]
                    : throw SecondHeadingError()
                        ?? new InvalidDataException(
                            $"{Path}:{HeadingLine}: {found.Length} columns are called '{name}'; give each a name of its own."
                        );
            }
        }

        return -1;
    }

    /// <summary>Advances to the next non-blank row; false at the end.</summary>
    /// <exception cref="InvalidDataException">The row is malformed, or the file is corrupt.</exception>
    public bool Read()
    {
        if (!Advance())
        {
            return _heading.Counts is not { } counts || counts.Rows == _rows
                ? false
                : throw new InvalidDataException(
                    $"{Path}: the first line declares {counts.Rows} examples, there are {_rows}; fetch or export the file again."
                );
        }

        _rows++;
        if (_row.Count < _columns.Width || !_row.IsBlankFrom(_heading.Width))
        {
            throw Malformed($"there are {_row.Count} columns, but earlier lines have {_heading.Width}; complete the line or remove it");
        }

        foreach (int position in _columns.Nameless)
        {
            if (position < _row.Count && !_columns.MayHold(position, _row[position]))
            {
                throw SecondHeadingError()
                    ?? Malformed($"column {position + 1} has no name and has '{Shown(_row[position])}'; name the column or remove it");
            }
        }

        return true;
    }

    /// <summary>Whether a cell of the current row is empty or a missing-value marker.</summary>
    public bool IsMissing(int column) => !_row.TryGetNumber(_columns.Positions[column], out _) && MissingValue.Is(CellOf(column));

    /// <summary>A cell of the current row as text.</summary>
    public string TextOf(int column) => FormulaGuard.Unguarded(CellText.Of(CellOf(column)).Trim());

    /// <summary>Parses a cell of the current row to the nearest value of the type; false if it is not a number.</summary>
    /// <exception cref="InvalidDataException">The decimal mark is ambiguous or inconsistent.</exception>
    public bool TryGetNumber<T>(int column, out T value)
        where T : struct, IBinaryFloatingPointIeee754<T>
    {
        if (_row.TryGetNumber(_columns.Positions[column], out double number))
        {
            value = T.CreateTruncating(number);
            return true;
        }

        return IsNumber(column, ParseCell(column, out value));
    }

    private bool IsNumber(int column, NumberParseResult result)
    {
        return result switch
        {
            NumberParseResult.Number => true,
            NumberParseResult.None => false,
            NumberParseResult.Ambiguous => throw Malformed(
                column,
                $"whose {MarkIn(column)} could be a decimal or thousands separator; say decimal=comma or decimal=point"
            ),
            _ => throw Malformed(
                column,
                $"and the column has a decimal {(_numbers[column].Mark == DecimalMark.Comma ? "comma" : "point")} elsewhere; write all its numbers alike"
            ),
        };
    }

    /// <summary>Creates an error for the current row, prefixed with FILE:LINE.</summary>
    public InvalidDataException Malformed(string what) => new(string.Create(CultureInfo.InvariantCulture, $"{Path}:{Line}: {what}."));

    /// <summary>Creates an error for a cell of the current row, with its column and text.</summary>
    public InvalidDataException Malformed(int column, string what) => Malformed($"{Named(column)} has '{Shown(CellOf(column))}', {what}");

    /// <summary>A column's label in messages: its name, or else its position.</summary>
    public string Named(int column) => HasNames ? $"column '{Columns[column]}'" : $"column {Columns[column]}";

    /// <inheritdoc />
    public void Dispose() => _source.Dispose();

    /// <summary>The trimmed raw bytes of a cell of the current row.</summary>
    internal ReadOnlySpan<byte> CellOf(int column) =>
        ProblemOf(column) is { } problem ? throw Malformed($"{Named(column)} {problem}") : _row[_columns.Positions[column]];

    /// <summary>Why reading a cell of the current row would throw, such as a formula without a result; otherwise null.</summary>
    internal string? ProblemOf(int column) => _row.ProblemOf(_columns.Positions[column]);

    private string MarkIn(int column) => Digits.ToAscii(TextOf(column)).Contains(',', StringComparison.Ordinal) ? "comma" : "point";

    private static string Shown(ReadOnlySpan<byte> cell)
    {
        string text = CellText.Of(cell);
        return text.Length <= MaxLettersShown ? text : text[..MaxLettersShown] + "...";
    }

    private bool Advance()
    {
        _row = _next;
        while (_firstBlank.TryPeek(out var blank) && !(_first.TryPeek(out var next) && next.Line < blank.Line))
        {
            _firstBlank.Dequeue();
            if (blank.Line > HeadingLine && IsKept(blank.Cells))
            {
                _next.Begin(blank.Line);
                for (int cell = 0; cell < blank.Cells; cell++)
                {
                    _next.Add(""u8);
                }

                return true;
            }
        }

        if (_first.TryDequeue(out var row))
        {
            _row = row;
            return true;
        }

        while (ReadFromSource(_next))
        {
            if (!_next.IsBlankFrom(0) || IsKept(_next.Count))
            {
                return true;
            }
        }

        return false;

        bool IsKept(int cells) => KeepsBlankRows && cells >= _heading.Width && _source is not SheetRows;
    }

    /// <summary>Reads the next row that is not layout. A format with nulls of its own has only data.</summary>
    private bool ReadFromSource(Row row)
    {
        while (_source.Read(row))
        {
            if (HasNulls || !LayoutRow.Is(row))
            {
                return true;
            }
        }

        return false;
    }

    private void LookAhead()
    {
        int cells = 0;
        for (var row = new Row(); _first.Count < FirstLookRows && cells < FirstLookCells && ReadFromSource(row); )
        {
            if (!row.IsBlankFrom(0))
            {
                _first.Enqueue(row);
                cells += row.Count;
                row = new Row();
            }
            else if (_firstBlank.Count < FirstLookCells)
            {
                _firstBlank.Enqueue((row.Line, row.Count));
            }
        }
    }

    private void LearnMarks()
    {
        foreach (var row in _first)
        {
            for (int i = 0; i < _numbers.Length; i++)
            {
                if (_columns.Positions[i] < row.Count)
                {
                    _numbers[i].Learn(row[_columns.Positions[i]]);
                }
            }
        }

        DecimalMark[] marks = [.. _numbers.Select(n => n.Mark).Where(m => m != DecimalMark.Unknown).Distinct()];
        LearnMarksFromQuantities();
        if (marks.Length == 1)
        {
            Array.ForEach(_numbers, n => n.Assume(marks[0]));
        }
    }
}
