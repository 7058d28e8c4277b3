using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>A set of rows in constant space: the buckets of <see cref="ColumnVersion"/>s, modulo 256.</summary>
/// <param name="Rows">The size of the set.</param>
/// <param name="TableRows">The size of the table.</param>
/// <param name="Indices">The sketch of the row indices.</param>
/// <param name="Columns">By name, the digest of each whole column and the sketch of its values in the set.</param>
internal sealed record RowSetSketch(int Rows, int TableRows, byte[] Indices, Dictionary<string, RowSetSketch.Column> Columns)
{
    /// <summary>The set with one entry for each person; null if each row of the table is a different person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PersonSet? Persons { get; init; }

    public static byte[] Pack(ColumnVersion sketch) => Array.ConvertAll(sketch.Rows.ToArray(), rows => unchecked((byte)rows));

    /// <summary>A lower bound on the rows by which two sets differ; null if it reaches the limit or they share no row.</summary>
    public int? DistanceBelow(int limit, RowSetSketch other)
    {
        int distance = Math.Abs(Rows - other.Rows);
        if (distance >= limit)
        {
            return null;
        }

        List<(Column Own, Column Other)> shared = [];
        foreach (var (name, column) in Columns)
        {
            if (other.Columns.TryGetValue(name, out var otherColumn))
            {
                shared.Add((column, otherColumn));
            }
        }

        // Indices identify rows only within one version of a table. Across versions, the values do.
        bool isSameVersion = TableRows == other.TableRows && shared.TrueForAll(pair => pair.Own.Digest == pair.Other.Digest);
        if (isSameVersion)
        {
            distance = Distance(Indices, other.Indices, limit);
        }
        else
        {
            var valueDistances = shared.Select(pair => Distance(pair.Own.Values, pair.Other.Values, limit));
            distance = valueDistances.Append(distance).Max();
        }

        foreach (var (own, earlier) in shared)
        {
            distance = Math.Max(distance, ColumnVersion.LeastChanges(own.Checksum, earlier.Checksum));
        }

        return distance < Math.Min(limit, Math.Max(Rows, other.Rows)) ? distance : null;
    }

    /// <summary>A lower bound on the persons whose rows differ; null if it is 0, reaches the limit or takes in all of them.</summary>
    public int? PersonsBelow(int limit, RowSetSketch other)
    {
        if (Persons is null || other.Persons is null)
        {
            return null;
        }

        int distance = Persons.DistanceTo(other.Persons);
        return distance > 0 && distance < Math.Min(limit, Math.Max(Persons.Count, other.Persons.Count)) ? distance : null;
    }

    /// <summary>The distance, or any number from the limit on.</summary>
    private static int Distance(byte[] one, byte[] other, int limit = int.MaxValue)
    {
        int more = 0;
        int fewer = 0;
        for (int i = 0; i < Math.Min(one.Length, other.Length) && more < limit; i++)
        {
            int change = unchecked((sbyte)(one[i] - other[i]));
            more += Math.Max(0, change);
            fewer += Math.Max(0, -change);
        }

        return Math.Max(more, fewer);
    }

    internal sealed record Column(ulong Digest, byte[] Values, ulong? Checksum = null)
    {
        public static Column Of(ulong digest, ColumnVersion values) => new(digest, Pack(values), values.Checksum);
    }

    internal sealed record PersonSet(int Count, byte[] Buckets, ulong? Checksum = null)
    {
        public static PersonSet Of(int count, ColumnVersion persons) => new(count, Pack(persons), persons.Checksum);

        /// <summary>A lower bound on the persons who were added, removed or changed.</summary>
        public int DistanceTo(PersonSet other)
        {
            int byCounts = Math.Max(Math.Abs(Count - other.Count), Distance(Buckets, other.Buckets));
            return Math.Max(byCounts, ColumnVersion.LeastChanges(Checksum, other.Checksum));
        }
    }
}
