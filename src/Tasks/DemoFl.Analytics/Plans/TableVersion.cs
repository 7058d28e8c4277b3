using System.Globalization;
using System.Text;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Plans;

/// <summary>The values that a plan reads at one site. The order of rows and the other columns are no part of it.</summary>
/// <param name="Digest">Changes with any of the values.</param>
/// <param name="Sketch">The buckets of a <see cref="ColumnVersion"/> of whole rows, from which differing rows are counted.</param>
/// <param name="Fields">The schema fields of the questions whose columns could be opened.</param>
/// <param name="Problems">Sentences for the owner about what cannot be read.</param>
internal sealed record TableVersion(string Digest, string Sketch, int[] Fields, string[] Problems)
{
    /// <summary>Whether a person has several rows.</summary>
    public bool HasRepeats { get; private init; }

    /// <summary>Reads the table once. One that does not fit has a version too, so that its owner is asked like any other.</summary>
    public static TableVersion Of(PlanOffer offer, OwnerTableSource source, CancellationToken cancellation)
    {
        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(offer.Plan.Schema));
        var fields = new SortedSet<int>();
        var problems = new List<string>();
        var sketch = new ColumnVersion(0);
        foreach (var read in offer.Own.Select(offer.Plan.FieldsOf))
        {
            Try(() =>
            {
                source.Open(schema, read).Dispose();
                fields.UnionWith(read);
            });
        }

        bool hasRepeats = false;
        Try(ReadRows);
        ulong digest = fields.Aggregate(sketch.Digest, (hash, field) => Mixing.Of(hash + (ulong)field));
        return new TableVersion($"{digest:x16}", string.Join(',', sketch.Rows.ToArray()), [.. fields], [.. problems.Distinct()])
        {
            HasRepeats = hasRepeats,
        };

        void ReadRows()
        {
            int[] read = [.. fields];
            using var rows = source.Open(schema, read);
            rows.TrackPersons(source.Person);
            for (long row = 0; rows.Read(); row++)
            {
                cancellation.ThrowIfCancellationRequested();
                if (row % source.Parts == source.Part)
                {
                    sketch.Add(row: 0, HashOf(rows, read));
                }
            }

            hasRepeats = rows.FindPersons() is not null;
            rows.Misfits.RequireNone(source.Path);
        }

        void Try(Action read)
        {
            try
            {
                read();
            }
            catch (Exception e) when (e is NoAnswerException || IsUnreadable(e))
            {
                problems.AddRange(e.Message.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
            }
        }
    }

    /// <summary>A hash of these fields of the current row.</summary>
    public static ulong HashOf(SchemaRows rows, int[] fields)
    {
        ulong hash = 0;
        foreach (int field in fields)
        {
            hash = Mixing.Of(hash + 1) ^ OwnerTable.HashOf(rows[field], levels: null);
        }

        return hash;
    }

    /// <summary>Whether the exception says that a table is missing, malformed or does not fit its schema.</summary>
    public static bool IsUnreadable(Exception e) =>
        e is InvalidDataException or FormatException or IOException or UnauthorizedAccessException;

    /// <summary>A lower bound on the rows that were added, removed or changed since an earlier <see cref="Sketch"/>.</summary>
    public long RowsChangedSince(string earlier) => Parse(Sketch).ChangedRows(Parse(earlier));

    private static ColumnVersion Parse(string sketch) =>
        new(0, Array.ConvertAll(sketch.Split(','), count => int.Parse(count, CultureInfo.InvariantCulture)));
}
