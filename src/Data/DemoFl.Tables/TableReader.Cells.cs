using System.Globalization;
using System.Numerics;
using System.Text;

namespace DemoFl.Tables;

// Access to cells for reading by a schema, which knows more notations than plain numbers.
internal sealed partial class TableReader
{
    private readonly ColumnNumbers _typedNumbers = new(DecimalMark.Point);
    private readonly bool[] _haveCodes;

    /// <summary>Whether an unnamed first column with values is omitted from <see cref="Columns"/>.</summary>
    internal bool HasRowIndex { get; }

    /// <summary>Whether a row with an empty cell in every column is read. An empty line or an empty row of a sheet is only layout.</summary>
    internal bool KeepsBlankRows { get; set; }

    /// <summary>The line of a first row of data that looks like more column names, or null.</summary>
    internal int? SecondHeadingLine { get; }

    /// <summary>Whether the file is text with semicolons between its cells.</summary>
    internal bool HasSemicolons => _source.Delimiter == ';';

    /// <summary>Whether the format has nulls of its own, as Parquet and SQL do, so that the text "NA" may be a value.</summary>
    internal bool HasNulls => _source.HasNames == true;

    /// <summary>The current row, including unnamed columns.</summary>
    internal Row Current => _row;

    /// <summary>A column's number parser, with its decimal mark.</summary>
    internal ColumnNumbers NumbersOf(int column) => _numbers[column];

    /// <summary>A cell of the current row for a copy in CSV, without quotes. A text file's cell keeps every character.</summary>
    internal string CopyOf(int column)
    {
        string text = CellText.Of(CellOf(column));
        if (IsDuration(column) && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal seconds))
        {
            // A bare number would be read in the unit of the schema.
            return DurationCell.Text(Math.Round(seconds, 9));
        }

        if (_row.TryGetNumber(_columns.Positions[column], out _) || _row.IsDecimal(_columns.Positions[column]))
        {
            // A typed number follows the notation of the text in its column.
            return _numbers[column].Mark == DecimalMark.Comma ? text.Replace('.', ',') : text;
        }

        // Text of a typed file was no formula, and must not become one.
        return _source.Delimiter is not null || IsMissing(column) || NumberParser.Read(text) is not null
            ? text
            : FormulaGuard.Guarded(text);
    }

    /// <summary>A column's cells in the rows that were read ahead for format detection.</summary>
    internal IEnumerable<string> Preview(int column)
    {
        int position = _columns.Positions[column];
        return _first.Select(row => position < row.Count ? CellText.Of(row[position]).Trim() : "");
    }

    /// <summary>A cell such as 1.250 that is read with a decimal point, although nothing shows the mark; null if there is none.</summary>
    internal string? AmbiguousNumber(int column)
    {
        var cells = AmbiguousCells(column).Select(cell => cell.Text);
        return _numbers[column].AssumesPoint ? cells.FirstOrDefault(cell => cell.Contains('.', StringComparison.Ordinal)) : null;
    }

    /// <summary>Takes the decimal mark under which most ambiguous cells are allowed, unless that holds for both or for neither.</summary>
    internal void SettleMark(int column, Func<double, bool> isAllowed)
    {
        var cells = AmbiguousCells(column).ToList();
        bool fitsPoint = 2 * cells.Count(cell => isAllowed(cell.WithPoint)) > cells.Count;
        bool fitsComma = 2 * cells.Count(cell => isAllowed(cell.WithComma)) > cells.Count;
        if (fitsPoint != fitsComma)
        {
            _numbers[column].Mark = fitsPoint ? DecimalMark.Point : DecimalMark.Comma;
        }
    }

    /// <summary>Whether anything suggests that the point of an <see cref="AmbiguousNumber"/> separates thousands.</summary>
    /// <param name="column">The column.</param>
    /// <param name="maximum">The largest value that a schema allows, or null.</param>
    internal bool SuggestsThousands(int column, double? maximum)
    {
        // Commas between the cells speak for decimal points, unless the column speaks against them. A program that writes 980 for
        // 980.000 writes 1.25 for 1.250.
        double[] thousands = [.. AmbiguousCells(column).Select(cell => Math.Abs(cell.WithComma))];
        bool hasIntegers = Preview(column).Any(cell => int.TryParse(cell, CultureInfo.InvariantCulture, out int integer) && integer > 0);
        bool isPadded = hasIntegers && thousands.Any(value => value % 10 == 0);
        return _source.Delimiter != ',' || isPadded || thousands.Any(value => value <= maximum);
    }

    /// <summary>The number of rows read so far.</summary>
    internal int RowsRead => _rows;

    /// <summary>The categories that a file declares. A typed file's text such as "007" declares unlisted categories.</summary>
    internal DeclaredCategories? DeclaredOf(int column) =>
        _source.CategoriesOf(Columns[column]) ?? (_haveCodes[column] ? new DeclaredCategories([], IsOrdered: false) : null);

    /// <summary>Whether a cell of the current row is a typed duration, whose number is its seconds.</summary>
    internal bool IsDuration(int column) => _row.IsDuration(_columns.Positions[column]);

    /// <summary>Whether the rows that were read ahead have a duration in this column, typed or as text.</summary>
    internal bool HasDurations(int column)
    {
        bool areTyped = _first.Any(row => row.IsDuration(_columns.Positions[column]));
        return areTyped || Preview(column).Any(cell => DurationCell.Seconds(cell) is not null);
    }

    /// <summary>The signed number of the current row's quantity; NaN if its decimal mark is not the column's.</summary>
    /// <exception cref="InvalidDataException">The decimal mark is ambiguous.</exception>
    internal double ValueOf(int column, QuantityText quantity) =>
        Parse(column, quantity, out double value) is not NumberParseResult.OtherMark and var result
        && IsNumber(column, result)
        && double.IsFinite(value)
            ? value
            : double.NaN;

    /// <summary>The usual case of <see cref="TryGetNumber"/>: plain digits in a text file. Such a cell is finite and not missing.</summary>
    internal bool TryGetPlainNumber(int column, out double value)
    {
        value = 0;
        return _row.IsAllText && _numbers[column].TryReadPlain(_row.BytesOf(_columns.Positions[column]), out value);
    }

    /// <summary>A cell of the current row as a number or quantity; NaN instead of any error.</summary>
    internal double PeekNumber(int column)
    {
        if (ProblemOf(column) is not null)
        {
            return double.NaN;
        }

        if (_row.TryGetNumber(_columns.Positions[column], out double value) || ParseCell(column, out value) == NumberParseResult.Number)
        {
            return value;
        }

        if (QuantityText.Read(TextOf(column)) is { } quantity && Parse(column, quantity, out value) == NumberParseResult.Number)
        {
            return value;
        }

        return double.NaN;
    }

    /// <summary>Names the cause if a column that the header lacks is in its second row. Call it before reading a row.</summary>
    /// <exception cref="InvalidDataException">That is so.</exception>
    internal void RequireNotInSecondHeading(string name)
    {
        if (SecondHeadingError() is not { } twoRows)
        {
            return;
        }

        var second = _first.Peek();
        string[] names = [.. Enumerable.Range(0, second.Count).Select(position => CellText.Of(second[position]))];
        if (NameKey.FindColumn(names, name) >= 0)
        {
            throw twoRows;
        }
    }

    /// <summary>The cause of missing or repeated column names, if the header has two rows; otherwise null.</summary>
    private InvalidDataException? SecondHeadingError() =>
        SecondHeadingLine is { } line
            ? new InvalidDataException(
                $"{Path}:{line}: the header has two rows; join them into one, with a name of its own for each column."
            )
            : null;

    /// <summary>The cells that were read ahead and have two values, while the column's decimal mark is unknown.</summary>
    private IEnumerable<(string Text, double WithPoint, double WithComma)> AmbiguousCells(int column)
    {
        if (_numbers[column].Mark != DecimalMark.Unknown)
        {
            yield break;
        }

        int position = _columns.Positions[column];
        foreach (var (cell, row) in Preview(column).Zip(_first))
        {
            if (!cell.ContainsAny('.', ',') || row.TryGetNumber(position, out _) || row.IsDecimal(position))
            {
                continue;
            }

            var quantity = QuantityText.Read(cell) is { IsDuration: false } read ? read : null;
            int sign = quantity is { IsNegative: true } ? -1 : 1;
            if (NumberParser.Read(quantity?.Digits ?? cell) is { WithPoint: { } point, WithComma: { } comma })
            {
                yield return (cell, sign * Invariant(point), sign * Invariant(comma));
            }
        }

        static double Invariant(string digits) => double.Parse(digits, CultureInfo.InvariantCulture);
    }

    private NumberParseResult ParseCell<T>(int column, out T value)
        where T : struct, INumberBase<T> =>
        (_row.IsDecimal(_columns.Positions[column]) ? _typedNumbers : _numbers[column]).Read(CellOf(column), out value);

    private NumberParseResult Parse(int column, QuantityText quantity, out double value)
    {
        string number = quantity.IsNegative ? $"-{quantity.Digits}" : quantity.Digits;
        if (!quantity.IsDuration)
        {
            return _numbers[column].Read(Encoding.UTF8.GetBytes(number), out value);
        }

        value = double.Parse(number, CultureInfo.InvariantCulture);
        return NumberParseResult.Number;
    }

    /// <summary>Whether a typed file has digits with a leading zero in a column, which therefore are stored as text.</summary>
    private bool HasCodes(int column) =>
        _source.Delimiter is null && Preview(column).Any(cell => cell is ['0', _, ..] && cell.All(char.IsAsciiDigit));

    private void LearnMarksFromQuantities()
    {
        foreach (var row in _first)
        {
            for (int i = 0; i < _numbers.Length && _columns.Positions[i] < row.Count; i++)
            {
                _numbers[i].LearnFromQuantity(row[_columns.Positions[i]]);
            }
        }
    }
}
