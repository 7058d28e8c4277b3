using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using DemoFl.Market;
using DemoFl.Marketplace.Members;
using DemoFl.Tables;

namespace DemoFl.Marketplace;

/// <summary>A member's stored record of a shared dataset. The rows are in a copy of the file next to it.</summary>
/// <param name="Id">The member's ID for the dataset.</param>
/// <param name="Name">Display name.</param>
/// <param name="Schema">Columns usable as features or targets.</param>
/// <param name="Usual">Published centre and scale of numeric columns.</param>
/// <param name="Rows">Row count.</param>
/// <param name="Salt">Salt of the data commitments.</param>
/// <param name="Rules">The owner's policy.</param>
internal sealed record OwnTable(
    string Id,
    string Name,
    string Schema,
    IReadOnlyDictionary<string, Usual> Usual,
    long Rows,
    ReadOnlyMemory<byte> Salt,
    OwnerRules Rules
)
{
    /// <summary>The number of <see cref="DuplicateRows"/>, which listings and consents do not count.</summary>
    [JsonInclude]
    internal long Duplicates { get; init; }

    /// <summary>Shows only the name.</summary>
    public override string ToString() => Name;

    /// <summary>Describes a file under a new ID and salt.</summary>
    internal static OwnTable Of(string path, string name, TableSchema schema, OwnerRules rules)
    {
        string id = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(6));
        byte[] salt = RandomNumberGenerator.GetBytes(32);
        var usual = ModelColumns.UsualIn(path, schema);
        long rows = Member.CountRows(path);
        return new OwnTable(id, name, schema.ToJson(), usual, rows, salt, rules) { Duplicates = DuplicateRows.CountIn(path) };
    }

    /// <summary>Whether the dataset has all requested columns, and no category that the request lacks.</summary>
    internal bool Has(ModelColumns columns)
    {
        var own = TableSchema.Parse(Encoding.UTF8.GetBytes(Schema)).Fields.Where(f => f.Type != FieldType.Text);
        bool hasColumns = own.Select(ColumnMerge.KeyOf).ToHashSet().IsSupersetOf(columns.Schema.Fields.Select(ColumnMerge.KeyOf));
        return hasColumns && UnknownCategory(own, columns) is null;
    }

    /// <summary>The reason why a dataset with all the requested names does not match; null if it matches, or lacks a name.</summary>
    internal string? MismatchWith(ModelColumns columns)
    {
        var own = TableSchema.Parse(Encoding.UTF8.GetBytes(Schema)).Fields;
        var ownNames = own.Select(f => NameKey.Of(f.Name));
        bool lacksName = columns.Schema.Fields.ExceptBy(ownNames, f => NameKey.Of(f.Name)).Any();
        var other = columns.Schema.Fields.ExceptBy(own.Select(ColumnMerge.KeyOf), ColumnMerge.KeyOf).FirstOrDefault();
        if (lacksName)
        {
            return null;
        }

        return other is null
            ? UnknownCategory(own, columns)
            : $"'{other.Name}' has another type or unit in your dataset '{Name}'. Share it again with the schema of another listing.";
    }

    /// <summary>Reads, standardises and samples the rows for a request.</summary>
    /// <param name="path">Path of the dataset's file.</param>
    /// <param name="request">The buyer's request.</param>
    /// <param name="columns">The request's columns.</param>
    internal PreparedRows RowsFor(string path, ModelRequest request, ModelColumns columns)
    {
        var rows = columns.Read(path);

        // The seed is deterministic, so that all steps use the same sample across restarts.
        int seed = BitConverter.ToInt32(HMACSHA256.HashData(Salt.Span, Encoding.UTF8.GetBytes(request.Schema)));
        return rows.Sample(Math.Max(2 * columns.Names.Count, (int)Math.Ceiling(request.Sample * rows.Rows.Count)), seed);
    }

    /// <summary>The public listing, with a rounded row count.</summary>
    internal SharedTable Shown() => new(Id, default, "", Name, Schema, Usual, Rounded(Rows - Duplicates));

    /// <summary>The consent for some of this dataset's rows. Its row count is the owner's weight in training and validation.</summary>
    internal OwnerConsent WithoutDuplicates(OwnerConsent consent, int rows) =>
        Duplicates == 0 ? consent : consent with { Rows = Math.Max(1, Rounded(rows * (Rows - Duplicates) / Rows)) };

    /// <summary>Describes a category that the request would read as a blank, as after a late listing; null if there is none.</summary>
    private string? UnknownCategory(IEnumerable<SchemaField> own, ModelColumns columns)
    {
        var byKey = own.ToLookup(ColumnMerge.KeyOf);
        foreach (var field in columns.Schema.Fields)
        {
            var categories = byKey[ColumnMerge.KeyOf(field)].SelectMany(mine => mine.Levels);
            if (categories.FirstOrDefault(category => ColumnMerge.IndexOf(field, category) < 0) is { } unknown)
            {
                return $"The request does not know the category '{unknown}' of '{field.Name}' in your dataset '{Name}'. "
                    + "Share it again with the schema of another listing, or ask the buyer to order again now that it is listed.";
            }
        }

        return null;
    }

    private static long Rounded(long rows)
    {
        long unit = (long)Math.Pow(10, Math.Max(0, (int)Math.Log10(Math.Max(1, rows)) - 1));
        return (rows + (unit / 2)) / unit * unit;
    }
}
