using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>Schema violations and per-field statistics from one pass over a file, in bounded memory.</summary>
internal sealed class FileSurvey
{
    /// <summary>Number of identifiers remembered to find repeats.</summary>
    private const int MostKeys = 250_000;

    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<(int Field, string Cell), long> _markers = [];
    private readonly bool[] _hasValues;
    private readonly ValueSurvey[] _values;
    private readonly long[][] _categoryCounts;
    private readonly DateOrder?[] _orders;
    private readonly DeclaredCategories?[] _declared;

    private FileSurvey(SchemaRows rows, TableMapping mapping)
    {
        var schema = rows.Schema;
        int target = schema.Target ?? -1;
        _values = [.. schema.Fields.Select(f => new ValueSurvey(f, mapping.Of(f.Name)))];
        _categoryCounts = [.. schema.Fields.Select(f => new long[f.Levels.Length])];
        _orders = [.. schema.Fields.Select(f => HasOpenDateOrder(f, mapping) ? new DateOrder() : null)];
        Misfits = rows.Misfits;
        Unused = rows.Unused;
        HasTarget = rows.HasTarget;
        _hasValues = new bool[schema.Fields.Length];
        Notes = [.. rows.MarkNotes()];
        while (rows.Read())
        {
            Rows++;
            WithoutTarget += target >= 0 && double.IsNaN(rows[target]) ? 1 : 0;
            for (int i = 0; i < schema.Fields.Length; i++)
            {
                Add(rows, i);
            }

            if (RepeatsKey(rows))
            {
                int firstLine = RepeatedKeys.Count == 0 ? rows.Line : RepeatedKeys.Line;
                RepeatedKeys = (RepeatedKeys.Count + 1, firstLine);
            }
        }

        Notes.AddRange(rows.RowNotes());
        Notes.AddRange(Misfits.Persons?.Notes() ?? []);
        _declared = [.. schema.Fields.Select((f, i) => f.HasLevels ? rows.DeclaredOf(i) : null)];
        UndeclaredMarkers = _markers.Where(m => !IsDeclared(m.Key.Cell, schema.Fields[m.Key.Field], mapping)).ToDictionary();
    }

    /// <summary>Sentences about skipped rows and assumptions.</summary>
    public List<Diagnostic> Notes { get; }

    /// <summary>Row counts of the missing-value markers among categories that neither the schema nor the mapping declares.</summary>
    public Dictionary<(int Field, string Cell), long> UndeclaredMarkers { get; }

    /// <summary>Number of rows whose identifier occurred before, and the first such line.</summary>
    public (long Count, int Line) RepeatedKeys { get; }

    public long Rows { get; private set; }

    /// <summary>Number of rows with a missing target.</summary>
    public long WithoutTarget { get; private set; }

    public MisfitList Misfits { get; }

    /// <summary>Columns that the schema does not have.</summary>
    public ImmutableArray<string> Unused { get; }

    public bool HasTarget { get; }

    /// <inheritdoc cref="ValueSurvey.Numbers"/>
    public IReadOnlyList<double> NumbersOf(int field) => _values[field].Numbers;

    /// <inheritdoc cref="ValueSurvey.Spread"/>
    public NumberSpread SpreadOf(int field) => _values[field].Spread();

    /// <inheritdoc cref="ValueSurvey.Notes"/>
    public IEnumerable<Diagnostic> DoubtsOf(int field) => _values[field].Notes();

    public bool HasValues(int field) => _hasValues[field];

    /// <summary>The categories that the file declares for a field, or null.</summary>
    public DeclaredCategories? DeclaredOf(int field) => _declared[field];

    /// <summary>A date field's placeholders. Valid dates that are declared missing are left out.</summary>
    public IEnumerable<string> DateCodesOf(int field) => _values[field].Placeholders;

    /// <summary>Row count of a category.</summary>
    public long RowsOf(int field, int category) => _categoryCounts[field][category];

    /// <summary>Whether a field's ambiguous dates are month-first; null if there are none or the order is unknown.</summary>
    public bool? MonthFirst(int field) => _orders[field]?.Shown;

    /// <exception cref="InvalidDataException">The file is not a table, or the mapping does not match the schema.</exception>
    public static FileSurvey Read(string path, TableSchema schema, TableMapping mapping, TableOptions? options)
    {
        using var rows = SchemaRows.Open(path, schema, mapping, options);
        rows.Warns = false;
        rows.TrackPersons(options?.Person ?? PersonChoice.Undecided);
        return new FileSurvey(rows, mapping);
    }

    /// <summary>Whether a field holds dates, and nothing states whether the day or the month comes first.</summary>
    private static bool HasOpenDateOrder(SchemaField field, TableMapping mapping)
    {
        if (field.Type != FieldType.Date)
        {
            return false;
        }

        var ofField = mapping.Of(field.Name);
        return ofField.MonthFirst is null && DateCells.FormatOf(field, ofField) is null;
    }

    private static bool IsDeclared(string marker, SchemaField field, TableMapping mapping)
    {
        bool isInSchema = field.Markers.Contains(marker) || field.Missing.Contains(marker);
        return isInSchema || mapping.Of(field.Name).Missing.Contains(marker);
    }

    /// <summary>Whether the current row's identifier occurred before. A new one is remembered while there is room.</summary>
    private bool RepeatsKey(SchemaRows rows)
    {
        if (rows.Schema.Identifier is not { } key || rows.IsMissing(key))
        {
            return false;
        }

        string id = rows.TextOf(key);
        if (id.Length == 0)
        {
            return false;
        }

        return _keys.Count < MostKeys ? !_keys.Add(id) : _keys.Contains(id);
    }

    private void Add(SchemaRows rows, int index)
    {
        double value = rows[index];
        _values[index].Add(rows, index);
        if (double.IsNaN(value))
        {
            if (_categoryCounts[index].Length > 0 && rows.IsMissing(index) && rows.TextOf(index) is { Length: > 0 } marker)
            {
                _markers[(index, marker)] = _markers.GetValueOrDefault((index, marker)) + 1;
            }

            return;
        }

        _hasValues[index] = true;
        if (_categoryCounts[index].Length > 0)
        {
            _categoryCounts[index][(int)value]++;
        }
        else if (_orders[index] is { IsKnown: false } order)
        {
            order.Add(rows.TextOf(index));
        }
    }
}
