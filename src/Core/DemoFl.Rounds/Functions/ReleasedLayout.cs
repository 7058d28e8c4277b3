using System.Runtime.InteropServices;
using System.Text;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// A small table from each site. A site writes its own place of the vector and zeros elsewhere, so the round reveals all tables or none. A
/// place has the number of rows, and then the rows: a number as its bits, and a text as its length and its bytes.
/// </summary>
internal sealed class ReleasedLayout : ResultLayout
{
    public const string RowsKey = "maxRows";

    /// <summary>The column that the result gains.</summary>
    public const string SiteColumn = "site";

    public const int DefaultMaxRows = 100;
    public const int MaxTextBytes = 64;

    private const int TextWords = MaxTextBytes / sizeof(long);

    private readonly Column[] _columns;
    private readonly int _maxRows;

    private ReleasedLayout(Column[] columns, int maxRows)
    {
        Numbers = (long)maxRows * columns.Sum(column => column.IsText ? TextWords : 1L);
        RequireLimits(columns.Length, Numbers);
        if (columns.Select(column => column.Name).Append(SiteColumn).Distinct().Count() <= columns.Length)
        {
            throw new InvalidDataException($"The columns of a released table need distinct names, and the result adds '{SiteColumn}'.");
        }

        _columns = columns;
        _maxRows = maxRows;
        Words = 1 + (maxRows * columns.Sum(column => column.Words));
    }

    public override bool IsReleased => true;

    /// <summary>The table counts as full, because its true length depends on the data. A text counts as eight numbers.</summary>
    public override long Numbers { get; }

    public override int Words { get; }

    public override string Description => $"a table with the columns {Abridged(_columns.Select(column => column.Name))}";

    public static ReleasedLayout Of(TableValue example, int maxRows)
    {
        if (maxRows < 1 || example.Columns.Any(column => column.Kind is not (ColumnKind.Number or ColumnKind.Text)))
        {
            throw new InvalidDataException("A released table has only columns of numbers and of text, and a max_rows of at least 1.");
        }

        return new ReleasedLayout([.. example.Columns.Select(column => new Column(column.Name, column.Kind == ColumnKind.Text))], maxRows);
    }

    public static ReleasedLayout FromValue(MapValue value) =>
        Of(CallValue.As<TableValue>(value["columns"]), (int)value.Integer(RowsKey, max: MaxNumbers));

    public override MapValue ToValue() =>
        new()
        {
            [RowsKey] = ArrayValue.Of(_maxRows),
            ["columns"] = new TableValue(0, [.. _columns.Select(column => new ValueColumn(column.Name, column.Kind))]),
        };

    public override void Check(CallValue? result, int sites)
    {
        var table = result as TableValue ?? throw new CallFaultException(CallFault.BadResult, "the result is no table");
        if (table.Columns.Count != _columns.Length || !_columns.All(column => column.IsIn(table)))
        {
            string columns = string.Join(", ", _columns.Select(column => $"'{column.Name}' ({(column.IsText ? "text" : "number")})"));
            var names = table.Columns.Select(column => column.Name);
            throw Mismatch($"the table does not have exactly the columns {columns}", _columns.Select(column => column.Name), names);
        }

        if (table.Rows > _maxRows)
        {
            throw new CallFaultException(CallFault.TooManyRows, $"the table has {table.Rows} rows, and max_rows is {_maxRows}");
        }

        if (table.Columns.SelectMany(column => column.Texts).Any(text => Encoding.UTF8.GetByteCount(text ?? "") > MaxTextBytes))
        {
            throw new CallFaultException(CallFault.BadResult, $"a text in the table is longer than {MaxTextBytes} bytes");
        }
    }

    public override void Write(CallValue result, int sites, int place, Span<long> vector)
    {
        var table = (TableValue)result;
        var words = vector.Slice(place * Words, Words);
        words[0] = table.Rows;
        words = words[1..];
        foreach (var column in _columns)
        {
            var cells = table.Columns.First(found => found.Name == column.Name);
            for (int row = 0; row < table.Rows; row++)
            {
                WriteCell(column, cells, row, words.Slice(row * column.Words, column.Words));
            }

            words = words[(_maxRows * column.Words)..];
        }
    }

    public override CallTotal Read(ReadOnlySpan<long> sum, IReadOnlyList<string> sites)
    {
        string[] names = [.. sites.Order(StringComparer.Ordinal)];
        var codes = new List<double>();
        var numbers = Array.ConvertAll(_columns, _ => new List<double>());
        var texts = Array.ConvertAll(_columns, _ => new List<string?>());
        foreach (var (code, place) in Enumerable.Range(0, sites.Count).OrderBy(place => sites[place], StringComparer.Ordinal).Index())
        {
            var words = sum.Slice(place * Words, Words);
            int rows = words[0] >= 0 && words[0] <= _maxRows ? (int)words[0] : throw Malformed();
            codes.AddRange(Enumerable.Repeat<double>(code, rows));
            words = words[1..];
            foreach (var (index, column) in _columns.Index())
            {
                for (int row = 0; row < rows; row++)
                {
                    if (column.IsText)
                    {
                        texts[index].Add(ReadText(words.Slice(row * column.Words, column.Words)));
                    }
                    else
                    {
                        numbers[index].Add(BitConverter.Int64BitsToDouble(words[row]));
                    }
                }

                words = words[(_maxRows * column.Words)..];
            }
        }

        var site = new ValueColumn(SiteColumn, ColumnKind.Category) { Numbers = [.. codes], Levels = names };
        var columns = _columns.Select((column, index) => column.WithCells(numbers[index], texts[index]));
        return new CallTotal(new TableValue(codes.Count, [site, .. columns]), Imprecise: []);
    }

    private static void WriteCell(Column column, ValueColumn cells, int row, Span<long> words)
    {
        bool isPresent = cells.Kind == column.Kind;
        if (!column.IsText)
        {
            // One NaN for all, so that its spare bits carry nothing that the owner cannot read.
            words[0] = BitConverter.DoubleToInt64Bits(isPresent && !double.IsNaN(cells.Numbers[row]) ? cells.Numbers[row] : double.NaN);
            return;
        }

        string? text = isPresent ? cells.Texts[row] : null;
        words[0] = text is null ? ValueFormat.Missing : Encoding.UTF8.GetBytes(text, MemoryMarshal.AsBytes(words[1..]));
    }

    private static string? ReadText(ReadOnlySpan<long> words) =>
        words[0] switch
        {
            ValueFormat.Missing => null,
            >= 0 and <= MaxTextBytes => Encoding.UTF8.GetString(MemoryMarshal.AsBytes(words[1..])[..(int)words[0]]),
            _ => throw Malformed(),
        };

    private static InvalidDataException Malformed() => new("a site's table is malformed");

    private sealed record Column(string Name, bool IsText)
    {
        public ColumnKind Kind => IsText ? ColumnKind.Text : ColumnKind.Number;

        public int Words => IsText ? 1 + TextWords : 1;

        public bool IsIn(TableValue table)
        {
            var found = table.Columns.FirstOrDefault(column => column.Name == Name);
            if (found is null)
            {
                return false;
            }

            if (found.Kind == Kind)
            {
                return true;
            }

            // A column without any value has no reliable type in pandas or R.
            return found.Numbers.All(double.IsNaN) && found.Texts.All(text => text is null);
        }

        public ValueColumn WithCells(List<double> numbers, List<string?> texts) =>
            new(Name, Kind) { Numbers = [.. numbers], Texts = [.. texts] };
    }
}
