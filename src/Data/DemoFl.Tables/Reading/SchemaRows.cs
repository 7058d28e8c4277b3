using System.Collections.Immutable;
using DemoFl.Tables.Expressions;

namespace DemoFl.Tables;

/// <summary>
/// Streams a file's rows in the schema's terms: columns by name, numbers in its units, categories as indices. It needs bounded memory, and
/// is not thread-safe.
/// </summary>
/// <remarks>Violations are collected in <see cref="Misfits"/>; the caller decides whether they are errors.</remarks>
public sealed class SchemaRows : IDisposable
{
    private readonly TableReader _table;
    private readonly TableMapping _mapping;

    /// <summary>The options with which <see cref="_table"/> was opened, so that a second reader sees the same cells.</summary>
    private readonly TableOptions _options;
    private readonly DataRows _rows;

    /// <summary>Each field's parser; null if the field is not read. A field with a parser has a column.</summary>
    private readonly FieldCells?[] _parsers;

    private readonly FieldColumns _columns;

    /// <summary>Each field's value in the current row; NaN if it is missing, and always if the field is not read.</summary>
    private readonly double[] _values;

    /// <summary>Null if the file has all columns. A kept field has neither a parser nor a column.</summary>
    private readonly KeptCells? _kept;

    /// <summary>Whether a row has been asked for, so that the time for warnings about the file's format has passed.</summary>
    private bool _hasBegun;

    /// <summary>Null unless <see cref="SurveyValues"/> was called.</summary>
    private JobSurvey? _survey;

    private SchemaRows(TableReader table, TableSchema schema, TableMapping mapping, TableOptions options, ImmutableArray<int> fields)
    {
        _table = table;
        Schema = schema;
        _values = new double[schema.Fields.Length];
        _rows = new DataRows(table, options, mapping.KeepsTotals, mapping.KeepsFirstRow);
        Misfits.CountRows = () => table.RowsRead;
        _parsers = new FieldCells?[schema.Fields.Length];
        _mapping = mapping;
        _options = options;
        _kept = options.Kept is null ? null : new KeptCells(schema, options.Kept);
        _columns = new FieldColumns(table, schema, mapping, IsKept);
        foreach (var (index, field) in schema.Fields.Index())
        {
            if ((_columns.Has(index) || IsKept(index)) && fields.Contains(index))
            {
                ReadIfPresent([index]);
            }
            else if (fields.Contains(index) && index != schema.Target)
            {
                table.RequireNotInSecondHeading(field.Name);
                Misfits.Add(MisfitKind.NoColumn, field);
            }
        }

        if (fields.Any(field => schema.Fields[field].RareAs is not null))
        {
            // A value is rare if few persons have it.
            TrackPersons(options.Person);
        }

        Array.Fill(_values, double.NaN);
    }

    /// <summary>The schema.</summary>
    internal TableSchema Schema { get; }

    /// <summary>The violations found so far.</summary>
    internal MisfitList Misfits { get; } = new();

    /// <summary>The file's columns that the schema does not have.</summary>
    internal ImmutableArray<string> Unused => _columns.Unused;

    /// <summary>Whether the file has the target's column.</summary>
    internal bool HasTarget => Schema.Target is { } target && (_columns.Has(target) || IsKept(target));

    /// <summary>Whether out-of-range numbers are read as missing.</summary>
    internal bool BelievesBounds { get; set; }

    /// <summary>
    /// Whether numbers out of bounds are clamped and unreadable cells are missing. Differential privacy needs this, because an error
    /// would reveal that such a row exists. Finish with <see cref="RequireColumns"/>.
    /// </summary>
    internal bool Clamps { get; set; }

    /// <summary>Rows that fail this filter are read with a missing target. All inputs must be among the fields read.</summary>
    internal RowFilter? Filter { get; set; }

    /// <summary>The filter's effect on the rows so far.</summary>
    internal (int Kept, int Dropped) Filtered { get; private set; }

    /// <summary>The filter of a model's fit. Rows that fail it are read like all others, and noted in <see cref="OutsideLines"/>.</summary>
    internal RowExpression? Population { get; set; }

    internal List<int> OutsideLines { get; } = [];

    /// <summary>Whether skipped rows are reported to <see cref="TableRead.Warned"/> at the end of the table.</summary>
    internal bool Warns { get; set; } = true;

    /// <summary>Whether the user can name a mapping, so that an error may advise one. An upload in a browser has none.</summary>
    internal bool CanBeMapped { get; set; } = true;

    /// <summary>The fields whose times so far are in UTC, which their owner has not confirmed. Empty without a survey.</summary>
    internal int[] FieldsInUtc => _survey?.FieldsInUtc ?? [];

    /// <summary>Whether rows without any value are read too, so that predictions line up with the caller's rows.</summary>
    internal bool KeepsBlankRows
    {
        set => _table.KeepsBlankRows = value;
    }

    /// <summary>With <see cref="KeepsBlankRows"/>, the number of rows so far without any input, and the first one's line.</summary>
    internal (int Count, int Line) EmptyRows { get; private set; }

    /// <summary>The current row's values by field.</summary>
    internal ReadOnlySpan<double> Values => _values;

    /// <summary>The file at the current row.</summary>
    internal TableReader Table => _table;

    /// <summary>The current row's 1-based line or sheet row.</summary>
    internal int Line => _table.Line;

    /// <summary>A field's value in the current row: a number, a category index or days since 1970; NaN if missing.</summary>
    internal double this[int field] => _values[field];

    /// <summary>Opens a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="schema">The schema to read by.</param>
    /// <param name="mapping">The owner's mapping, or null.</param>
    /// <param name="options">Parsing options.</param>
    /// <param name="fields">The fields that are read; null for the inputs and the target.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a table with a header, or the mapping does not match the schema.</exception>
    internal static SchemaRows Open(
        string path,
        TableSchema schema,
        TableMapping? mapping = null,
        TableOptions? options = null,
        ImmutableArray<int>? fields = null
    )
    {
        try
        {
            return OpenTable(path, schema, mapping ?? TableMapping.None, options, fields);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            TableFailure.Mark(e);
            throw;
        }
    }

    /// <summary>Advances to the next row, skipping rows of units and totals; false at the end.</summary>
    /// <exception cref="InvalidDataException">The row is malformed, or a decimal mark is ambiguous.</exception>
    internal bool Read()
    {
        try
        {
            return ReadRow();
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            TableFailure.Mark(e);
            throw;
        }
    }

    /// <summary>The file's column name for a field; empty if absent.</summary>
    internal string ColumnOf(int field) => IsKept(field) ? KeptCells.NameOf(Schema.Fields[field]) : _columns.NameOf(field);

    /// <summary>Whether the field's column exists and its value in the current row is missing.</summary>
    internal bool IsMissing(int field) =>
        IsKept(field) ? double.IsNaN(_values[field]) : _columns.Has(field) && _table.IsMissing(_columns[field]);

    /// <summary>The current row's cell as text; empty if the column is absent.</summary>
    internal string TextOf(int field)
    {
        if (IsKept(field))
        {
            return KeptCells.TextOf(Schema.Fields[field], _values[field]);
        }

        return _columns.Has(field) ? _table.TextOf(_columns[field]) : "";
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _rows.Dispose();
        _table.Dispose();
    }

    /// <summary>Notes the person of each row, which takes memory for each. Call it before reading a row.</summary>
    /// <exception cref="InvalidDataException">The table lacks the chosen column.</exception>
    internal void TrackPersons(PersonChoice choice) => Misfits.Persons = new PersonReader(_table, choice);

    /// <summary>
    /// The persons of all rows read since <see cref="TrackPersons"/>. Null if each row is a different person, and with
    /// <see cref="Clamps"/>.
    /// </summary>
    internal Persons? FindPersons() => Misfits.Persons?.FindForJob(hasEpsilon: Clamps);

    /// <inheritdoc cref="PersonReader.Identify"/>
    internal Persons? IdentifyPersons() => Misfits.Persons?.Identify();

    /// <summary>Reads these fields too, where the file has their columns. Call it before reading a row.</summary>
    internal void ReadIfPresent(IEnumerable<int> fields)
    {
        foreach (int index in fields.Where(IsKept))
        {
            _kept!.Add(index);
        }

        foreach (int index in fields.Where(_columns.Has))
        {
            var field = Schema.Fields[index];
            int column = _columns[index];
            var mapping = MappingOf(index);
            var numbers = _table.NumbersOf(column);
            _parsers[index] ??= FieldCells.Of(field, mapping, Misfits, () => DateCells.ScanForMonthFirst(_table.Path, _options, column));
            if (_options.Mark == DecimalMark.Unknown && field.Notation.Mark != DecimalMark.Unknown)
            {
                numbers.Mark = field.Notation.Mark;
            }

            numbers.AreIntegers = field.Type == FieldType.Integer && !mapping.Converts;
        }
    }

    /// <summary>Makes <see cref="Read"/> refuse values that would be misread, and warn of doubtful ones. Call it before a row.</summary>
    /// <param name="isForModel">Whether the job uses the schema's inputs and the filter. Otherwise see <see cref="FieldsInUtc"/>.</param>
    internal void SurveyValues(bool isForModel = true)
    {
        var fields = Enumerable.Range(0, _parsers.Length).Where(field => _parsers[field] is NumberCells or DateCells);
        _survey = new JobSurvey(this, fields) { IsForModel = isForModel };
    }

    /// <summary>Refuses a file that lacks a column. Violations in cells are only a warning to the owner.</summary>
    /// <exception cref="MisfitException">A column is missing.</exception>
    internal void RequireColumns(string path)
    {
        var misfits = Misfits.All;
        if (misfits.Any(m => m.Kind == MisfitKind.NoColumn))
        {
            Misfits.RequireNone(path);
        }

        if (misfits.Length > 0)
        {
            TableRead.Warn(
                path,
                TableCodes.CellsClamped.Of(
                    "Cells that violate the schema are clamped or read as missing under differential privacy: "
                        + $"{misfits.Sum(m => m.Count) + Misfits.Others}, the first in line {misfits[0].Line}. `demofl data check` lists "
                        + "them."
                )
            );
        }
    }

    /// <summary>The categories that the file declares for a field's column, or null. Call it after reading the rows.</summary>
    internal DeclaredCategories? DeclaredOf(int field) => _columns.Has(field) ? _table.DeclaredOf(_columns[field]) : null;

    /// <summary>Sentences about the rows skipped so far.</summary>
    internal IEnumerable<Diagnostic> RowNotes() => _rows.Notes();

    /// <summary>The index of a field's column in <see cref="Table"/>; -1 if absent.</summary>
    internal int PositionOf(int field) => _columns[field];

    internal FieldMapping MappingOf(int field) => _mapping.Of(Schema.Fields[field].Name);

    /// <inheritdoc cref="FieldColumns.ReadingOf"/>
    internal ColumnReading? ReadingOf(int field) => _columns.ReadingOf(field);

    /// <summary>Sentences about decimal marks that are assumed. Call it before reading a row.</summary>
    internal IEnumerable<Diagnostic> MarkNotes() =>
        SettleMarks().Select(field => Doubts.OfMark(_table, _columns[field])).OfType<Diagnostic>();

    /// <summary>A field's column index; -1 if absent.</summary>
    /// <exception cref="InvalidDataException">The mapping names an unknown column.</exception>
    internal static int ColumnOf(TableReader table, string field, string? mapped)
    {
        int column = table.IndexOf(mapped ?? field);
        if (column >= 0)
        {
            return column;
        }

        if (mapped is not null)
        {
            throw table.Malformed($"the mapping takes '{field}' from the column '{mapped}', and there is none");
        }

        return NameKey.FindColumn(table.Columns, field);
    }

    private static SchemaRows OpenTable(
        string path,
        TableSchema schema,
        TableMapping mapping,
        TableOptions? options,
        ImmutableArray<int>? fields
    )
    {
        var fieldNames = schema.Fields.Select(field => field.Name);
        if (mapping.Fields.Keys.Except(fieldNames).FirstOrDefault() is { } unknown)
        {
            throw new InvalidDataException(
                $"The mapping of {path} has '{unknown}', which is no field of the schema; correct it, or have `demofl "
                    + "data check` write a new one."
            );
        }

        options = mapping.Complete(options) with { HasNames = true };
        var table = TableReader.Open(path, options);
        try
        {
            var inputsAndTarget = schema.Target is { } target ? schema.Inputs.Add(target) : schema.Inputs;
            return new SchemaRows(table, schema, mapping, options, fields ?? inputsAndTarget);
        }
        catch
        {
            table.Dispose();
            throw;
        }
    }

    private bool IsKept(int field) => _kept is not null && Schema.Fields[field].KeptBy is not null;

    private bool ReadRow()
    {
        if (!_hasBegun)
        {
            _survey?.Begin();
            RequireKnownMarks();
        }

        _hasBegun = true;
        _rows.OnlyNotesTotals = Clamps;
        if (!_rows.Read())
        {
            _survey?.End(_rows.ClosingSummaryLine);
            if (Warns)
            {
                Warn(_rows.RowNotes());
                Warn(_survey?.Warnings ?? []);
            }

            _kept?.RequireSameTable();
            Warns = false;
            return false;
        }

        Misfits.Persons?.Add();
        _kept?.Read(_values);
        for (int i = 0; i < _parsers.Length; i++)
        {
            if (_parsers[i] is { } cells)
            {
                double value = Clamps ? cells.ReadClamped(_table, _columns[i]) : cells.Read(_table, _columns[i]);
                bool isDiscarded = BelievesBounds && IsOutOfBounds(Schema.Fields[i], value);
                _values[i] = isDiscarded ? double.NaN : value;
            }
        }

        _survey?.Add();
        if (Population?.Evaluate(_values) == 0)
        {
            OutsideLines.Add(Line);
        }

        if (_table.KeepsBlankRows && LacksAllInputs())
        {
            int firstLine = EmptyRows.Count == 0 ? Line : EmptyRows.Line;
            EmptyRows = (EmptyRows.Count + 1, firstLine);
        }

        ApplyFilter();
        return true;
    }

    /// <summary>Lets the schema's bounds decide decimal marks, and returns the fields in which a point is still only assumed.</summary>
    private int[] SettleMarks()
    {
        int[] numbers = [.. Enumerable.Range(0, _parsers.Length).Where(field => _parsers[field] is NumberCells)];
        foreach (int field in numbers.Where(HasComparableBounds))
        {
            _table.SettleMark(_columns[field], value => !IsOutOfBounds(Schema.Fields[field], value));
        }

        return Array.FindAll(numbers, field => _table.AmbiguousNumber(_columns[field]) is not null);
    }

    /// <summary>Under differential privacy, a bound that the analyst has chosen must not be compared with the rows.</summary>
    private bool HasComparableBounds(int field) => !Clamps && !MappingOf(field).Converts;

    private bool SuggestsThousands(int field) =>
        _table.SuggestsThousands(_columns[field], HasComparableBounds(field) ? Schema.Fields[field].Maximum : null);

    /// <summary>A silent reading without a survey makes no result, and lets the owner check a table whose mark is still open.</summary>
    private void RequireKnownMarks()
    {
        int[] open = Array.FindAll(SettleMarks(), SuggestsThousands);
        if ((!Warns && _survey is null) || open is [])
        {
            return;
        }

        string column = _table.Columns[_columns[open[0]]];
        throw new MisfitException(
            $"{_table.Path}: nothing shows whether the points in '{Misfit.Shown(column)}' separate decimals or thousands. "
                + "Append ,decimal=point to the path for decimals, or ,decimal=comma for thousands."
        )
        {
            Told = "its table has numbers whose decimal mark is unclear; its owner must state it with the table's option decimal",
        };
    }

    private static bool IsOutOfBounds(SchemaField field, double value) => field.IsBelow(value) || field.IsAbove(value);

    private bool LacksAllInputs() => Schema.Inputs.All(input => double.IsNaN(_values[input]));

    /// <summary>Removes the target of a row that fails the filter. A row that has no target counts as neither kept nor dropped.</summary>
    private void ApplyFilter()
    {
        if (Filter is null || Schema.Target is not { } target || double.IsNaN(_values[target]))
        {
            return;
        }

        if (Filter.Keeps(_values))
        {
            Filtered = Filtered with { Kept = Filtered.Kept + 1 };
        }
        else
        {
            Filtered = Filtered with { Dropped = Filtered.Dropped + 1 };
            _values[target] = double.NaN;
        }
    }

    private void Warn(IEnumerable<Diagnostic> warnings)
    {
        foreach (var warning in warnings)
        {
            TableRead.Warn(_table.Path, warning);
        }
    }
}
