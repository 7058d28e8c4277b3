using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>Hashes of the rows that a job trains on or holds out, by which a node compares two versions of a dataset. Immutable.</summary>
internal sealed class TrainingRows
{
    /// <summary>Each sketched column takes 1 KiB of the record. The further ones count only in the hashes of whole rows.</summary>
    private const int MaxSketched = 256;

    /// <summary>One for each row, sorted.</summary>
    private readonly List<ulong> _hashes = [];

    /// <param name="target">See <see cref="TrainedRows.Target"/>.</param>
    /// <param name="columns">The names of the cells.</param>
    /// <param name="table">All rows. It is enumerated again if persons repeat.</param>
    /// <param name="identify">Gives the persons of all rows after the first pass, or null.</param>
    /// <param name="cancellation">Aborts reading.</param>
    private TrainingRows(string target, string[] columns, IEnumerable<Row> table, Func<Persons?> identify, CancellationToken cancellation)
    {
        var layout = new EntryLayout(columns);
        var byRow = layout.NewSketches();
        ulong[] digests = new ulong[layout.Length];
        ulong[] entry = new ulong[layout.Length];
        List<int> used = [];
        int tableRows = 0;
        foreach (var row in table)
        {
            cancellation.ThrowIfCancellationRequested();
            layout.Write(row.Cells, tableRows, entry);
            for (int i = 0; i < entry.Length; i++)
            {
                digests[i] += Mixing.Of(entry[i] + (ulong)tableRows);
            }

            if (row.IsUsed)
            {
                Add(entry, byRow);
                _hashes.Add(entry[layout.WholeRow]);
                used.Add(tableRows);
            }

            tableRows++;
        }

        _hashes.Sort();
        Sketch = new TrainedRows(target, layout.ToSketch(byRow, used.Count, tableRows, digests));
        if (identify()?.Among(used) is { } persons && persons.Count < used.Count)
        {
            var byPerson = SketchByPerson(layout, table, used, persons, cancellation);
            Sketch = Sketch with { ByPerson = layout.ToSketch(byPerson, persons.Count, tableRows, digests) };
        }

        Version = $"{_hashes.Aggregate(0UL, (digest, hash) => Mixing.Of(digest ^ hash)):x16}";
    }

    public TrainedRows Sketch { get; }

    /// <summary>A digest of the rows, whatever their order.</summary>
    public string Version { get; }

    /// <summary>Reads a task's columns in the rows that have a target and pass its filter.</summary>
    public static TrainingRows OfTask(OwnerTableSource table, TableTask task, CancellationToken cancellation)
    {
        var fields = task.Schema.Inputs.Add(task.Schema.Target!.Value);
        string[] columns;
        using (var header = table.Open(task.Schema, fields))
        {
            string NameOf(int field) => header.ColumnOf(field) is [_, ..] name ? name : task.Schema.Fields[field].Name;
            columns = [.. fields.Select(NameOf)];
        }

        Persons? persons = null;
        return new TrainingRows(columns[^1], columns, Read(), () => persons, cancellation);

        IEnumerable<Row> Read()
        {
            using var rows = table.Open(task.Schema, fields);
            rows.Warns = false;
            rows.TrackPersons(table.Person);
            ulong[]?[] categories = [.. fields.Select(field => CategoriesOf(task.Schema.Fields[field]))];
            double[] values = new double[rows.Values.Length];
            ulong[] cells = new ulong[fields.Length];
            while (rows.Read())
            {
                rows.Values.CopyTo(values);
                for (int i = 0; i < cells.Length; i++)
                {
                    cells[i] = OwnerTable.HashOf(values[fields[i]], categories[i]);
                }

                yield return new Row(cells, IsUsed: !double.IsNaN(values[fields[^1]]) && task.Filter?.Keeps(values) != false);
            }

            persons = rows.IdentifyPersons();
        }
    }

    /// <summary>Reads every cell of a table, for a job whose columns the node does not know.</summary>
    public static TrainingRows OfCells(Func<TableReader> open, CancellationToken cancellation)
    {
        using var table = open();
        return new TrainingRows(target: "", [.. table.Columns], Read(), () => null, cancellation);

        IEnumerable<Row> Read()
        {
            ulong[] cells = new ulong[table.Columns.Count];
            while (table.Read())
            {
                for (int i = 0; i < cells.Length; i++)
                {
                    cells[i] = table.TryGetNumber(i, out double number) ? OwnerTable.HashOf(number, levels: null) : HashOf(table.TextOf(i));
                }

                yield return new Row(cells, IsUsed: true);
            }
        }
    }

    /// <summary>Takes the examples of a dataset that is no table.</summary>
    public static TrainingRows OfExamples(IEnumerable<Dataset> parts, CancellationToken cancellation)
    {
        var hashes = parts.SelectMany(part => RowSplit.HashesOf(part));
        var rows = hashes.Select(hash => new Row([hash], IsUsed: true));
        return new TrainingRows(target: "", ["example"], rows, () => null, cancellation);
    }

    /// <summary>Whether a later version still has each of these rows unchanged.</summary>
    public bool AreAllIn(TrainingRows later)
    {
        int found = 0;
        foreach (ulong hash in later._hashes)
        {
            if (found < _hashes.Count && _hashes[found] == hash)
            {
                found++;
            }
        }

        return found == _hashes.Count;
    }

    /// <summary>A person's entry is the sum of those of her rows, so one with a single row has the same entry in both sketches.</summary>
    private static ColumnVersion[] SketchByPerson(
        EntryLayout layout,
        IEnumerable<Row> table,
        List<int> used,
        Persons persons,
        CancellationToken cancellation
    )
    {
        ulong[][] sums = [.. Enumerable.Range(0, persons.Count).Select(_ => new ulong[layout.Length])];
        ulong[] entry = new ulong[layout.Length];
        foreach (var (number, row) in table.Index())
        {
            cancellation.ThrowIfCancellationRequested();
            if (used.BinarySearch(number) is >= 0 and int index)
            {
                layout.Write(row.Cells, number, entry);
                for (int i = 0; i < entry.Length; i++)
                {
                    sums[persons[index]][i] += entry[i];
                }
            }
        }

        var sketches = layout.NewSketches();
        Array.ForEach(sums, sum => Add(sum, sketches));
        return sketches;
    }

    private static void Add(ulong[] entry, ColumnVersion[] sketches)
    {
        for (int i = 0; i < entry.Length; i++)
        {
            sketches[i].Add(row: 0, entry[i]);
        }
    }

    /// <summary>Categories count by their names, so that another order hides no change. The last is a missing value.</summary>
    private static ulong[]? CategoriesOf(SchemaField field) =>
        field.Type == FieldType.Category ? [.. field.Levels.Select(HashOf), HashOf("")] : null;

    private static ulong HashOf(string text) => text.Aggregate(0UL, (hash, letter) => Mixing.Of(hash ^ char.ToUpperInvariant(letter)));

    /// <param name="Cells">A hash of each value. The reader may reuse the array.</param>
    /// <param name="IsUsed">Whether the job uses the row.</param>
    private readonly record struct Row(ulong[] Cells, bool IsUsed);

    /// <summary>A row's entry has a hash of each sketched cell, then one of the whole row, and then one of its position.</summary>
    private sealed class EntryLayout(string[] columns)
    {
        private readonly ulong[] _names = Array.ConvertAll(columns, HashOf);

        public int WholeRow { get; } = Math.Min(columns.Length, MaxSketched);

        public int Length => WholeRow + 2;

        public ColumnVersion[] NewSketches() => [.. Enumerable.Range(0, Length).Select(_ => new ColumnVersion(salt: 0))];

        public void Write(ulong[] cells, int number, ulong[] entry)
        {
            ulong sum = 0;
            for (int i = 0; i < cells.Length; i++)
            {
                ulong hash = Mixing.Of(cells[i] ^ _names[i]);
                sum += hash;
                entry[Math.Min(i, WholeRow)] = hash;
            }

            entry[WholeRow] = Mixing.Of(sum);
            entry[^1] = Mixing.Of((ulong)number);
        }

        public RowSetSketch ToSketch(ColumnVersion[] sketches, int count, int tableRows, ulong[] digests)
        {
            // Whole rows can be compared only between jobs with the same columns.
            string wholeRow = $"\0{Ask.IdOf(string.Join('\n', columns.Order(StringComparer.Ordinal)))}";
            Dictionary<string, RowSetSketch.Column> byName = [];
            for (int i = 0; i <= WholeRow; i++)
            {
                byName[i < WholeRow ? columns[i] : wholeRow] = RowSetSketch.Column.Of(digests[i], sketches[i]);
            }

            return new RowSetSketch(count, tableRows, RowSetSketch.Pack(sketches[^1]), byName);
        }
    }
}
