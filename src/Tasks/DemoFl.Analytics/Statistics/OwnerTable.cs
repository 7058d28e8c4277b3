using System.Collections.Immutable;
using DemoFl.Analytics.Disclosure;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics;

/// <summary>
/// A columnar in-memory snapshot of a party's dataset, with the fingerprints that the disclosure log needs. A query uses one snapshot even
/// if the file changes.
/// </summary>
internal sealed class OwnerTable
{
    private readonly Dictionary<int, double[]> _columns = [];
    private readonly Dictionary<int, ulong[]> _levelHashes = [];
    private readonly Dictionary<int, (string Name, ColumnVersion Version)> _versions = [];
    private readonly Dictionary<int, string> _features = [];
    private readonly Dictionary<int, SchemaField> _keyed = [];
    private readonly ulong _salt;

    /// <summary>A question needs the same fingerprints when it begins, when it is checked and when it is recorded.</summary>
    private SketchedRows? _lastSketched;

    private OwnerTable(int rows, ulong salt)
    {
        Rows = rows;
        _salt = salt;
        RowHashes = [.. Enumerable.Range(0, rows).Select(row => Mixing.Of((ulong)row ^ salt))];
    }

    /// <summary>The number of rows.</summary>
    public int Rows { get; }

    /// <summary>The person of each row; null if each row is a different person.</summary>
    public Persons? Persons { get; private set; }

    /// <inheritdoc cref="SchemaRows.FieldsInUtc"/>
    public int[] FieldsInUtc { get; private init; } = [];

    /// <summary>All rows by person; null like <see cref="Persons"/>.</summary>
    public PersonRows? ByPerson => field ??= Persons is null ? null : new PersonRows(Persons, All, RowHashes);

    /// <summary>The indices of all rows.</summary>
    public int[] All => field ??= [.. Enumerable.Range(0, Rows)];

    /// <summary>A salted hash per row. The sum over a set of rows identifies that set.</summary>
    public ulong[] RowHashes { get; }

    /// <summary>A column's values, with NaN for missing ones.</summary>
    public double[] this[int field] => _columns[field];

    /// <summary>Reads a file.</summary>
    /// <param name="rows">The file, opened for these fields.</param>
    /// <param name="fields">The queried fields.</param>
    /// <param name="path">The file's path, for error messages.</param>
    /// <param name="salt">The disclosure log's salt.</param>
    /// <param name="isOwn">Whether the row with this index belongs to this party.</param>
    /// <param name="cancellation">Aborts reading.</param>
    /// <param name="useKeys">Lends the log's <see cref="ColumnKeys"/>. Without them, the schema's names and labels are the keys.</param>
    /// <exception cref="InvalidDataException">The file violates the schema; the message lists all violations.</exception>
    public static OwnerTable Read(
        SchemaRows rows,
        ImmutableArray<int> fields,
        string path,
        ulong salt,
        Func<long, bool> isOwn,
        CancellationToken cancellation,
        Action<Action<ReadingPins>>? useKeys = null
    )
    {
        if (rows.Schema.Target is { } target && !rows.HasTarget)
        {
            rows.Misfits.Add(MisfitKind.NoColumn, rows.Schema.Fields[target]);
        }

        rows.SurveyValues(isForModel: false);
        using var own = new RowBlocks(fields.Length);
        SchemaField[] keyed = [.. fields.Select(field => rows.Schema.Fields[field])];
        ulong?[][] firstCells = Array.ConvertAll(keyed, field => new ulong?[field.Levels.Length]);
        for (long row = 0; rows.Read(); row++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (isOwn(row))
            {
                var values = own.Add();
                for (int i = 0; i < values.Length; i++)
                {
                    values[i] = rows[fields[i]];
                    if (firstCells[i] is not [] && !double.IsNaN(values[i]))
                    {
                        firstCells[i][(int)values[i]] ??= HashOfLetters(rows.TextOf(fields[i]), salt);
                    }
                }
            }
        }

        if (rows.Clamps)
        {
            rows.RequireColumns(path);
        }
        else
        {
            rows.Misfits.RequireNone(path);
        }

        useKeys?.Invoke(pins =>
        {
            foreach (var (i, field) in fields.Index())
            {
                var keys = pins.KeysOf(rows.ColumnOf(field), keyed[i]);
                int[] labels = keys.Resolve(keyed[i].Levels, firstCells[i]);
                keyed[i] = keyed[i] with { Name = keys.Field, Levels = [.. labels.Select(label => keys.Labels[label])] };
            }
        });
        var table = new OwnerTable(own.Count, salt) { FieldsInUtc = rows.FieldsInUtc };
        double[][] columns = own.ToColumns();
        if (rows.FindPersons() is { } persons)
        {
            var ownRows = Enumerable.Range(0, persons.Rows).Where(row => isOwn(row));
            table.Persons = persons.Rows == own.Count ? persons : persons.Among(ownRows);
        }

        foreach (var (index, field) in fields.Index())
        {
            table.Take(field, keyed[index], rows.ColumnOf(field), columns[index]);
        }

        return table;
    }

    /// <summary>A table of numeric columns that are already in memory. Fields are numbered in this order.</summary>
    public static OwnerTable Of(
        int rows,
        IEnumerable<(string Name, double[] Values)> columns,
        ulong salt,
        Persons? persons = null,
        string? nameInFile = null
    )
    {
        var table = new OwnerTable(rows, salt) { Persons = persons };
        foreach (var (index, (name, values)) in columns.Index())
        {
            table.Take(index, new SchemaField(name, FieldType.Number), nameInFile ?? name, values);
        }

        return table;
    }

    /// <summary>Computes a variable by a row's index. Not thread-safe.</summary>
    public static Func<int, double> ReaderOf(RowExpression variable, Func<int, double[]> columnOf)
    {
        if (variable.UnchangedField is { } unchanged)
        {
            double[] column = columnOf(unchanged);
            return index => column[index];
        }

        var sources = variable.Fields.Select(field => (Field: field, Values: columnOf(field))).ToArray();
        double[] row = new double[variable.Fields.Max + 1];
        return index =>
        {
            foreach (var (field, values) in sources)
            {
                row[field] = values[index];
            }

            return variable.Evaluate(row);
        };
    }

    /// <summary>Whether a field has been read.</summary>
    public bool Has(int field) => _columns.ContainsKey(field);

    /// <summary>The file's name of a field's column.</summary>
    public string NameOf(int field) => _versions[field].Name;

    /// <summary>A field with the name and categories that key its sketches and noise, whatever the question's schema calls them.</summary>
    public SchemaField KeysOf(int field) => _keyed[field];

    /// <summary>A digest of a row set.</summary>
    public ulong RowHashesOf(IEnumerable<int> rows) => rows.Aggregate(0UL, (digest, row) => digest + RowHashes[row]);

    /// <summary>A digest of a column's contents.</summary>
    public ulong DigestOf(int field) => _versions[field].Version.Digest;

    /// <summary>A category's hash, independent of its index in the schema. The index after the last means missing.</summary>
    public ulong LevelHash(int field, int level) => _levelHashes[field][level];

    /// <summary>The column fingerprints that the disclosure log records for exact sums over these fields.</summary>
    public ImmutableSortedDictionary<string, ColumnVersion> VersionOf(IEnumerable<int> fields)
    {
        var columns = fields
            .DistinctBy(NameOf)
            .ToImmutableSortedDictionary(NameOf, field => _versions[field].Version, StringComparer.Ordinal);
        var byPerson = fields.SelectMany(field => PersonsOf(All, HashesOf(field), NameOf(field)));
        return columns.SetItems(FeaturesOf(fields, All)).SetItems(byPerson);
    }

    /// <summary>The log's entry for an exact histogram of a column.</summary>
    public ExactBins BinsOf(int field, IEnumerable<double> edges) => ExactBins.Of(_versions[field].Name, _versions[field].Version, edges);

    /// <summary>A row set for the question log.</summary>
    public RowSetSketch SketchOf(IEnumerable<int> fields, int[] rows)
    {
        var rowSet = RowSetSketch.Pack(Sketch(rows, row => (ulong)row));
        var columns = fields.DistinctBy(NameOf).ToDictionary(NameOf, ColumnOf);
        return new RowSetSketch(rows.Length, Rows, rowSet, columns)
        {
            Persons = Persons is null ? null : PersonSketch.OfSet(Persons, rows, _salt),
        };

        RowSetSketch.Column ColumnOf(int field) => RowSetSketch.Column.Of(DigestOf(field), ValuesOf(field, rows));
    }

    /// <summary>The fingerprints recorded for exact sums and cross products over a subset of rows.</summary>
    /// <param name="fields">The fields.</param>
    /// <param name="rows">The rows.</param>
    /// <param name="areNearlyAll">
    /// Whether the subset omits few or no rows, so that it can be differenced against sums over all rows. Otherwise it is compared only
    /// with other subsets.
    /// </param>
    public ImmutableSortedDictionary<string, ColumnVersion> VersionOfRows(IEnumerable<int> fields, int[] rows, bool areNearlyAll = false)
    {
        int[] asked = [.. fields];
        var sketched = _lastSketched;
        if (sketched is null || !sketched.IsOf(asked, rows, areNearlyAll))
        {
            sketched = new SketchedRows(asked, [.. rows], areNearlyAll, SketchRows(asked, rows, areNearlyAll));
            _lastSketched = sketched;
        }

        return sketched.Versions;
    }

    private ImmutableSortedDictionary<string, ColumnVersion> SketchRows(int[] fields, int[] rows, bool areNearlyAll)
    {
        var versions = ImmutableSortedDictionary.CreateBuilder<string, ColumnVersion>(StringComparer.Ordinal);

        // A sketch does not depend on the order of its rows, and the table's own is the fastest.
        int[] ordered = rows.Length == Rows ? All : [.. rows.Order()];
        Add(Sketch(ordered, row => (ulong)row), row => (ulong)row, SketchKeys.Rows);
        foreach (int field in fields)
        {
            string name = _versions[field].Name;
            double[] values = _columns[field];
            bool isNumber = !_levelHashes.ContainsKey(field);
            bool AddsToSum(int row) => !double.IsNaN(values[row]) && !(isNumber && values[row] == 0);
            ulong PositionOf(int row) => AddsToSum(row) ? (ulong)row + 1 : 0;
            Add(ValuesOf(field, ordered), HashesOf(field), areNearlyAll ? [SketchKeys.Subset(name), name] : [SketchKeys.Subset(name)]);
            Add(Sketch(ordered, PositionOf), PositionOf, SketchKeys.Positions(name, DigestOf(field)));
        }

        return versions.ToImmutable().SetItems(areNearlyAll ? FeaturesOf(fields, ordered) : []);

        void Add(ColumnVersion ofRows, Func<int, ulong> hashOf, params string[] keys)
        {
            Array.ForEach(keys, key => versions[key] = ofRows);
            foreach (var (key, ofPersons) in PersonsOf(rows, hashOf, keys))
            {
                versions[key] = ofPersons;
            }
        }
    }

    /// <summary>The sketches by person that accompany these keys; none if each row is a different person.</summary>
    private KeyValuePair<string, ColumnVersion>[] PersonsOf(int[] rows, Func<int, ulong> hashOf, params string[] keys)
    {
        if (Persons is null)
        {
            return [];
        }

        var sketch = PersonSketch.Of(Persons, rows, hashOf, _salt);
        return Array.ConvertAll(keys, key => KeyValuePair.Create(SketchKeys.ByPerson(key), sketch));
    }

    private IEnumerable<KeyValuePair<string, ColumnVersion>> FeaturesOf(IEnumerable<int> fields, int[] rows) =>
        from numeric in fields.Where(_features.ContainsKey)
        let values = _columns[numeric]
        select KeyValuePair.Create(_features[numeric], Sketch(rows, row => HashOf((float)values[row], null)));

    private ColumnVersion ValuesOf(int field, int[] rows) => rows.Length == Rows ? _versions[field].Version : Sketch(rows, HashesOf(field));

    private Func<int, ulong> HashesOf(int field)
    {
        double[] values = _columns[field];
        ulong[]? levels = _levelHashes.GetValueOrDefault(field);
        return row => HashOf(values[row], levels);
    }

    private ColumnVersion Sketch(int[] rows, Func<int, ulong> hashOf)
    {
        var sketch = new ColumnVersion(_salt);
        foreach (int row in rows)
        {
            sketch.Add(row, hashOf(row));
        }

        return sketch;
    }

    private void Take(int field, SchemaField of, string name, double[] values)
    {
        if (of.Type != FieldType.Category)
        {
            _features[field] = SketchKeys.Feature(of.Name);
        }

        ulong[]? levels = null;
        if (of.HasLevels)
        {
            levels = [.. of.Levels.Append("").Select(HashOf)];
            _levelHashes[field] = levels;
        }

        var version = new ColumnVersion(_salt);
        for (int row = 0; row < values.Length; row++)
        {
            version.Add(row, HashOf(values[row], levels));
        }

        _columns[field] = values;
        _versions[field] = (name, version);
        _keyed[field] = of;
    }

    /// <summary>A value as sketches hold it. Categories need their hashes.</summary>
    public static ulong HashOf(double value, ulong[]? levels) =>
        levels is null
            ? BitConverter.DoubleToUInt64Bits(double.IsNaN(value) ? double.NaN : value + 0.0)
            : levels[double.IsNaN(value) ? ^1 : (int)value];

    /// <summary>Case-insensitive, like the parsing of cells.</summary>
    private static ulong HashOf(string level)
    {
        var letters = level.ToUpperInvariant().Where(letter => !char.IsWhiteSpace(letter));
        return HashOfLetters(letters, seed: 0);
    }

    private static ulong HashOfLetters(IEnumerable<char> letters, ulong seed) =>
        letters.Aggregate(seed, (hash, letter) => Mixing.Of(hash ^ letter));

    private sealed record SketchedRows(
        int[] Fields,
        int[] Rows,
        bool AreNearlyAll,
        ImmutableSortedDictionary<string, ColumnVersion> Versions
    )
    {
        public bool IsOf(int[] fields, int[] rows, bool areNearlyAll) =>
            AreNearlyAll == areNearlyAll && Fields.SequenceEqual(fields) && Rows.SequenceEqual(rows);
    }
}
