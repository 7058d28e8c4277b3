using System.Collections.Immutable;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// A columnar in-memory snapshot of a party's dataset, with the fingerprints that the disclosure log needs. A query uses one snapshot even
/// if the file changes.
/// </summary>
internal sealed class OwnerTable
{
    private readonly Dictionary<int, double[]> _columns = [];
    private readonly Dictionary<int, ulong[]> _levelHashes = [];
    private readonly Dictionary<int, (string Name, ColumnVersion Version)> _versions = [];
    private readonly ulong _salt;

    private OwnerTable(int rows, ulong salt) =>
        (Rows, _salt, RowHashes) = (rows, salt, [.. Enumerable.Range(0, rows).Select(row => Mixing.Of((ulong)row ^ salt))]);

    /// <summary>The number of rows.</summary>
    public int Rows { get; }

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
    /// <exception cref="InvalidDataException">The file violates the schema; the message lists all violations.</exception>
    public static OwnerTable Read(
        SchemaRows rows,
        ImmutableArray<int> fields,
        string path,
        ulong salt,
        Func<long, bool> isOwn,
        CancellationToken cancellation
    )
    {
        if (rows.Schema.Target is { } target && !rows.HasTarget)
        {
            rows.Misfits.Add(MisfitKind.NoColumn, rows.Schema.Fields[target]);
        }

        using var own = new RowBlocks(fields.Length);
        for (long row = 0; rows.Read(); row++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (isOwn(row))
            {
                var values = own.Add();
                for (int i = 0; i < values.Length; i++)
                {
                    values[i] = rows[fields[i]];
                }
            }
        }

        rows.Misfits.RequireNone(path);
        var (table, columns) = (new OwnerTable(own.Count, salt), own.ToColumns());
        foreach (var (index, field) in fields.Index())
        {
            table.Take(field, rows.Schema.Fields[field], rows.ColumnOf(field), columns[index]);
        }

        return table;
    }

    /// <summary>A digest of a row set.</summary>
    public ulong RowHashesOf(IEnumerable<int> rows) => rows.Aggregate(0UL, (digest, row) => digest + RowHashes[row]);

    /// <summary>A digest of a column's contents.</summary>
    public ulong DigestOf(int field) => _versions[field].Version.Digest;

    /// <summary>A category's hash, independent of its index in the schema. The index after the last means missing.</summary>
    public ulong LevelHash(int field, int level) => _levelHashes[field][level];

    /// <summary>The column fingerprints that the disclosure log records for exact sums over these fields.</summary>
    public ImmutableSortedDictionary<string, ColumnVersion> VersionOf(IEnumerable<int> fields) =>
        fields
            .DistinctBy(field => _versions[field].Name)
            .ToImmutableSortedDictionary(field => _versions[field].Name, field => _versions[field].Version, StringComparer.Ordinal);

    /// <summary>The fingerprints recorded for exact sums and cross products over a subset of rows.</summary>
    /// <param name="fields">The fields.</param>
    /// <param name="rows">The rows.</param>
    /// <param name="areNearlyAll">
    /// Whether the subset omits few or no rows, so that it can be differenced against sums over all rows. Otherwise it is compared only
    /// with other subsets.
    /// </param>
    public ImmutableSortedDictionary<string, ColumnVersion> VersionOfRows(IEnumerable<int> fields, int[] rows, bool areNearlyAll = false)
    {
        // These keys cannot collide with a file's column names.
        var versions = ImmutableSortedDictionary.CreateBuilder<string, ColumnVersion>(StringComparer.Ordinal);
        var chosen = versions[""] = new ColumnVersion(_salt);
        foreach (int row in rows)
        {
            chosen.Add(row, (ulong)row);
        }

        int[] others = [.. Others(rows)];
        foreach (int field in fields)
        {
            var version = versions[$"\0{_versions[field].Name}"] = new ColumnVersion(_versions[field].Version);
            ulong[]? levels = _levelHashes.GetValueOrDefault(field);
            foreach (int row in others)
            {
                version.Remove(row, HashOf(_columns[field][row], levels));
            }

            if (areNearlyAll)
            {
                versions[_versions[field].Name] = version;
            }
        }

        return versions.ToImmutable();
    }

    private IEnumerable<int> Others(int[] rows)
    {
        bool[] isIn = new bool[Rows];
        foreach (int row in rows)
        {
            isIn[row] = true;
        }

        return Enumerable.Range(0, Rows).Where(row => !isIn[row]);
    }

    private void Take(int field, SchemaField of, string name, double[] values)
    {
        ulong[]? levels = of.HasLevels ? _levelHashes[field] = [.. of.Levels.Append("").Select(HashOf)] : null;
        var version = new ColumnVersion(_salt);
        for (int row = 0; row < values.Length; row++)
        {
            version.Add(row, HashOf(values[row], levels));
        }

        (_columns[field], _versions[field]) = (values, (name, version));
    }

    private static ulong HashOf(double value, ulong[]? levels) =>
        levels is null
            ? BitConverter.DoubleToUInt64Bits(double.IsNaN(value) ? double.NaN : value + 0.0)
            : levels[double.IsNaN(value) ? ^1 : (int)value];

    /// <summary>Case-insensitive, like the parsing of cells.</summary>
    private static ulong HashOf(string level) =>
        level.ToUpperInvariant().Where(letter => !char.IsWhiteSpace(letter)).Aggregate(0UL, (hash, letter) => Mixing.Of(hash ^ letter));
}
