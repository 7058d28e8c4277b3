using System.Buffers;
using System.Text;

namespace DemoFl.Tables;

/// <summary>Value counts of one column in bounded memory: up to 10,000 distinct values individually, the rest by type.</summary>
internal sealed class ColumnTally
{
    /// <summary>Maximum number of distinct values counted.</summary>
    public const int MostCells = 10_000;

    private const int LettersOnStack = 128;

    private readonly Dictionary<string, TalliedCell> _cells = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TalliedCell>.AlternateLookup<ReadOnlySpan<char>> _lookup;

    /// <summary>Short cells of a text file that have recurred, by <see cref="KeyOf"/>. They need no decoding.</summary>
    private readonly Dictionary<ulong, TalliedCell> _shortCells = [];

    private double _leastOther = double.PositiveInfinity,
        _mostOther = double.NegativeInfinity;

    /// <param name="name">The column's name.</param>
    public ColumnTally(string name)
    {
        Name = name;
        _lookup = _cells.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    /// <summary>The column's name.</summary>
    public string Name { get; }

    /// <summary>Whether the other columns count persons by this one.</summary>
    public bool IdentifiesPersons { get; private init; }

    /// <summary>Number of cells with a value.</summary>
    public long Present { get; private set; }

    /// <summary>Why the first unreadable cell is so; null if all are readable.</summary>
    public string? Problem { get; private set; }

    /// <summary>Number of missing cells.</summary>
    public long Missing { get; private set; }

    /// <summary>Row counts of the default missing-value markers, which may be categories in a text column.</summary>
    public Dictionary<string, int> Markers { get; } = new(StringComparer.Ordinal);

    /// <summary>The unit from a units row, or null.</summary>
    public string? Unit { get; private init; }

    /// <summary>The decimal mark in the first rows.</summary>
    public DecimalMark Mark { get; private init; }

    /// <summary>Whether its points are read as decimal ones, although they may well separate thousands.</summary>
    public bool MayBeThousands { get; private init; }

    /// <summary>The categories that the file declares, or null.</summary>
    public DeclaredCategories? Declared { get; private set; }

    /// <inheritdoc cref="TableReader.HasNulls"/>
    public bool HasNulls { get; private set; }

    /// <summary>Whether the file's types mark its numbers as the seconds of durations.</summary>
    public bool HasTypedDurations { get; private set; }

    /// <summary>Whether all numbers are clock times within a day.</summary>
    public bool IsTimeOfDay => NumericCells.All(IsClockTime);

    /// <summary>Counts by type of the cells beyond the limit of distinct values.</summary>
    public TalliedKinds Others { get; private set; }

    /// <summary>The distinct values counted.</summary>
    public IReadOnlyCollection<TalliedCell> Cells => _cells.Values;

    /// <summary>The distinct values counted that are numbers.</summary>
    private IEnumerable<TalliedCell> NumericCells => Cells.Where(cell => cell.IsNumber);

    /// <summary>Whether no value is missing and all counted values are unique.</summary>
    public bool IsAllDifferent => Missing == 0 && _cells.Count > 1 && _cells.Values.All(c => c.Count == 1);

    /// <summary>Counts by type of all non-missing cells.</summary>
    public TalliedKinds Kinds => _cells.Values.Aggregate(Others, (sum, cell) => sum.Add(cell.Number, cell.IsDate, cell.Count));

    /// <summary>Counts the current row's cell with that row's target, and with its person if persons repeat.</summary>
    /// <exception cref="InvalidDataException">The decimal mark is ambiguous.</exception>
    public void Add(TableReader table, int column, double target, string? person = null)
    {
        ulong key = table.Current.IsAllText ? KeyOf(table.CellOf(column)) : 0;
        if (key != 0 && _shortCells.TryGetValue(key, out var recurring))
        {
            Present++;
            recurring.Add(target, person);
            return;
        }

        if (table.ProblemOf(column) is { } problem)
        {
            Problem ??= problem;
            Missing++;
            return;
        }

        if (table.IsMissing(column))
        {
            Missing++;
            if (table.TextOf(column) is { Length: > 0 } marker)
            {
                Markers[marker] = Markers.GetValueOrDefault(marker) + 1;
            }

            return;
        }

        Present++;
        HasTypedDurations |= table.IsDuration(column);
        var bytes = table.CellOf(column);
        Span<char> letters = stackalloc char[LettersOnStack];
        if (
            bytes.Length <= LettersOnStack
            && Ascii.ToUtf16(bytes, letters, out int length) == OperationStatus.Done
            && _lookup.TryGetValue(letters[..length], out var known)
        )
        {
            known.Add(target, person);
            if (key != 0)
            {
                _shortCells.Add(key, known);
            }

            return;
        }

        double number = table.TryGetNumber(column, out double value) && double.IsFinite(value) ? value : double.NaN;
        var quantity = double.IsNaN(number) ? QuantityText.Read(table.TextOf(column)) : null;
        number = quantity is null ? number : table.ValueOf(column, quantity);
        if (_cells.Count == MostCells && !double.IsNaN(number))
        {
            Others = Others.Add(number, isDate: false, 1);
            _leastOther = Math.Min(_leastOther, number);
            _mostOther = Math.Max(_mostOther, number);
            return;
        }

        string text = table.TextOf(column);
        if (_cells.TryGetValue(text, out known))
        {
            known.Add(target, person);
        }
        else if (_cells.Count < MostCells)
        {
            known = new TalliedCell(text, number) { Quantity = quantity };
            known.Add(target, person);
            _cells.Add(text, known);
        }
        else
        {
            Others = Others.Add(number, TalliedCell.SaysDate(text, number), 1);
        }
    }

    /// <summary>The numbers among the cells.</summary>
    public NumberSpread Numbers()
    {
        var counted = NumericCells.Select(cell => (cell.Number, (long)cell.Count));
        if (_leastOther > _mostOther)
        {
            return new NumberSpread(counted);
        }

        // Of the numbers beyond the limit of distinct values, only the extremes are known.
        return new NumberSpread(counted.Append((_leastOther, 1)).Append((_mostOther, 1)));
    }

    /// <summary>Whether the target suggests that the numbers are category codes.</summary>
    public bool HasCodes => TargetMeans.ShowCodes([.. NumericCells.Select(cell => (cell.Number, cell.Target))]);

    /// <summary>Counts all columns of a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="options">Parsing options.</param>
    /// <param name="target">The target column; null for the last.</param>
    /// <param name="notes">Receives sentences about skipped rows and assumptions.</param>
    /// <exception cref="InvalidDataException">The file is not a table with a header.</exception>
    public static ColumnTally[] Read(string path, TableOptions? options, string? target = null, List<Diagnostic>? notes = null)
    {
        var (tallies, personColumn) = Count(path, options, target, notes, personColumn: null);

        // Only the last row settles whether persons repeat, and by which column.
        return personColumn is null ? tallies : Count(path, options, target, notes: null, personColumn).Tallies;
    }

    private static (ColumnTally[] Tallies, string? PersonColumn) Count(
        string path,
        TableOptions? options,
        string? target,
        List<Diagnostic>? notes,
        string? personColumn
    )
    {
        using var table = TableReader.Open(path, options);
        if (!table.HasNames)
        {
            throw table.Malformed("the columns have no names; write a line with names above them");
        }

        if (table.Columns.CountBy(c => c).FirstOrDefault(c => c.Value > 1) is { Key: { } twice })
        {
            // Throws the error for duplicate column names.
            _ = table.IndexOf(twice);
        }

        using var rows = new DataRows(table, options);
        ColumnTally[] tallies =
        [
            .. table.Columns.Select(
                (c, i) =>
                    new ColumnTally(c)
                    {
                        Unit = rows.UnitOf(i),
                        Mark = table.NumbersOf(i).Mark,
                        MayBeThousands = table.AmbiguousNumber(i) is not null && table.SuggestsThousands(i, maximum: null),
                        IdentifiesPersons = c == personColumn,
                    }
            ),
        ];
        notes?.AddRange(tallies.Select((_, i) => Doubts.OfMark(table, i)).OfType<Diagnostic>());
        int targetColumn = target is null ? tallies.Length - 1 : SchemaRows.ColumnOf(table, target, null);
        var learned = new TargetReader(targetColumn);
        var persons = new PersonReader(table, options?.Person ?? PersonChoice.Undecided);
        int identifier = Array.FindIndex(tallies, tally => tally.IdentifiesPersons);
        while (rows.Read())
        {
            persons.Add();
            string? person = identifier < 0 ? null : PersonIn(table, identifier);

            // Only a named target has to be readable.
            bool isSkipped = target is null && targetColumn >= 0 && table.ProblemOf(targetColumn) is not null;
            double value = isSkipped ? double.NaN : learned.Read(table);
            for (int i = 0; i < tallies.Length; i++)
            {
                tallies[i].Add(table, i, value, person);
            }
        }

        foreach (var (index, tally) in tallies.Index())
        {
            tally.Declared = table.DeclaredOf(index);
            tally.HasNulls = table.HasNulls;
        }

        notes?.AddRange(rows.Notes());
        notes?.AddRange(persons.Notes());
        return (tallies, persons.Find()?.Column);
    }

    private static bool IsClockTime(TalliedCell cell)
    {
        bool isWithinDay = cell.Number is >= 0 and <= DurationCell.SecondsPerDay - 1;
        return isWithinDay && cell.Text is [_, ':', ..] or [_, _, ':', ..];
    }

    /// <summary>Up to seven bytes, after a 1 that marks their number; 0 for more.</summary>
    private static ulong KeyOf(ReadOnlySpan<byte> cell)
    {
        if (cell.Length >= sizeof(ulong))
        {
            return 0;
        }

        ulong key = 1;
        foreach (byte letter in cell)
        {
            key = (key << 8) | letter;
        }

        // The dictionary hashes by the XOR of both halves, which digits would make collide. An odd factor keeps keys distinct.
        return key * 0x9E3779B97F4A7C15;
    }

    /// <summary>A row without an identifier is a person of its own.</summary>
    private static string PersonIn(TableReader table, int column) =>
        table.ProblemOf(column) is not null || table.IsMissing(column) ? $"\0{table.RowsRead}" : table.TextOf(column);
}
