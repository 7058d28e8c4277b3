using System.Text;
using DemoFl.Market;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>The catalogue of a market's datasets. All counts are of owners, since each takes part with one dataset.</summary>
internal sealed class OfferedColumns
{
    private readonly Listing[] _listings;

    public OfferedColumns(IEnumerable<SharedTable> tables)
    {
        _listings = [.. tables.Select(Listing.Of)];
        var alike = _listings.SelectMany(l => l.Fields.Values).GroupBy(ColumnMerge.KeyOf);
        var merged = alike.Select(same => (Field: ColumnMerge.Of([.. same]), Owners: Having([same.Key]).Length));
        var common = merged.Where(c => c.Owners >= ModelRequest.FewestOwners);
        All = [.. common.DistinctBy(c => c.Field.Name)];
    }

    public IEnumerable<SharedTable> Tables => _listings.Select(l => l.Table);

    /// <summary>Columns that at least three owners have, in order of first appearance.</summary>
    public IReadOnlyList<(SchemaField Field, int Owners)> All { get; }

    /// <summary>Groups of compatible datasets with their common columns, widest first. Each grows from a dataset by overlap.</summary>
    public IEnumerable<(SharedTable[] Tables, string[] Columns)> Collections()
    {
        var names = new OrderedDictionary<string, string>();
        foreach (var (field, _) in All)
        {
            names.Add(ColumnMerge.KeyOf(field), field.Name);
        }

        var found = new Dictionary<string, string[]>();
        foreach (var seed in _listings)
        {
            string[] common = [.. names.Keys.Where(seed.Fields.ContainsKey)];
            foreach (var next in _listings.OrderByDescending(l => seed.Fields.Keys.Count(l.Fields.ContainsKey)))
            {
                common = [.. common.Where(next.Fields.ContainsKey)];
                found[string.Join('\n', common)] = common;
            }
        }

        var viable = found.Values.Where(keys => keys.Length > 1 && Having(keys).Length >= ModelRequest.FewestOwners);
        return viable.OrderByDescending(keys => keys.Length).Select(keys => (TablesWith(keys), NamesOf(keys)));

        SharedTable[] TablesWith(string[] keys) => Array.ConvertAll(Having(keys), l => l.Table);
        string[] NamesOf(string[] keys) => Array.ConvertAll(keys, key => names[key]);
    }

    /// <summary>Number of owners that have all these columns in one dataset.</summary>
    public int CountOf(IReadOnlyCollection<string> columns)
    {
        var chosen = All.Where(c => columns.Contains(c.Field.Name));
        string[] keys = [.. chosen.Select(c => ColumnMerge.KeyOf(c.Field))];
        return Having(keys).Length;
    }

    /// <summary>Each owner's largest dataset with a model's columns.</summary>
    public IEnumerable<SharedTable> TablesFor(ModelColumns columns) => Having(columns).Select(l => l.Table);

    /// <summary>The published centre and scale of one of a model's columns, for each of <see cref="TablesFor"/>.</summary>
    public IEnumerable<OwnerScale> ScalesOf(SchemaField field, ModelColumns columns)
    {
        foreach (var listing in Having(columns))
        {
            if (listing.UsualOf(ColumnMerge.KeyOf(field)) is { } usual)
            {
                yield return new OwnerScale(listing.Table.OwnerName, usual);
            }
        }
    }

    /// <summary>The listed categories of one of a model's columns, for each of <see cref="TablesFor"/>.</summary>
    public IEnumerable<OwnerCategories> CategoriesOf(SchemaField field, ModelColumns columns)
    {
        string key = ColumnMerge.KeyOf(field);
        return Having(columns).Select(listing => new OwnerCategories(listing.Table.OwnerName, listing.Fields[key].Levels));
    }

    /// <summary>The names of a model's columns that some owner lists as a tick box: a binary column with an indicator.</summary>
    public IEnumerable<string> TickBoxesOf(ModelColumns columns)
    {
        var fields = Having(columns).SelectMany(l => l.Fields.Values);
        var ticks = fields.Where(f => f is { Indicator: true } and ({ Type: FieldType.YesNo } or { Minimum: 0, Maximum: 1 }));
        return columns.Schema.Fields.IntersectBy(ticks.Select(ColumnMerge.KeyOf), ColumnMerge.KeyOf).Select(f => f.Name);
    }

    /// <summary>Those of <see cref="TablesFor"/> that have enough rows.</summary>
    public IEnumerable<SharedTable> OwnersFor(ModelColumns columns) => TablesFor(columns).Where(t => t.Rows >= 2 * columns.Names.Count);

    /// <summary>Builds the schema, centres and scales for a target and its features.</summary>
    /// <exception cref="InvalidDataException">Too few owners have these columns, or enough rows for them.</exception>
    public ModelColumns Choose(string target, IReadOnlyCollection<string> columns)
    {
        string[] names = [.. columns.Except([target]), target];
        string[] keys = [.. names.Select(KeyOf)];
        var having = Having(keys);
        if (having.Length < ModelRequest.FewestOwners)
        {
            throw new InvalidDataException(
                $"A model needs {ModelRequest.FewestOwners} owners with all these columns, but found {having.Length}. Choose fewer columns."
            );
        }

        List<SchemaField> fields = [];
        Dictionary<string, Usual> usual = [];
        foreach (var (key, name) in keys.Zip(names))
        {
            var merged = ColumnMerge.Of([.. having.Select(l => l.Fields[key])]);
            fields.Add(merged with { Name = name });
            Usual[] published = [.. having.Select(l => l.UsualOf(key)).OfType<Usual>()];
            if (published.Length > 0)
            {
                usual.Add(name, Usual.Of(published));
            }
        }

        var chosen = new ModelColumns(new TableSchema([.. fields], target), usual);
        return OwnersFor(chosen).Count() >= ModelRequest.FewestOwners
            ? chosen
            : throw new InvalidDataException(
                $"Fewer than {ModelRequest.FewestOwners} owners have the {2 * chosen.Names.Count} rows that these features need. "
                    + "Choose fewer columns."
            );
    }

    private string KeyOf(string name) =>
        ColumnMerge.KeyOf(
            All.FirstOrDefault(c => c.Field.Name == name).Field
                ?? throw new InvalidDataException($"Fewer than {ModelRequest.FewestOwners} other owners have a column '{name}'.")
        );

    private Listing[] Having(ModelColumns columns) => Having([.. columns.Schema.Fields.Select(ColumnMerge.KeyOf)]);

    /// <summary>Each owner's largest dataset among those with all these columns.</summary>
    private Listing[] Having(string[] keys)
    {
        var matching = _listings.Where(l => keys.All(l.Fields.ContainsKey));
        var byOwner = matching.GroupBy(l => l.Table.Owner);
        return [.. byOwner.Select(own => own.MaxBy(l => l.Table.Rows)!)];
    }

    /// <summary>A dataset with its usable columns by key.</summary>
    private sealed record Listing(SharedTable Table, OrderedDictionary<string, SchemaField> Fields)
    {
        public static Listing Of(SharedTable table)
        {
            var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(table.Schema));
            var notLearned = schema.NotLearned().Select(n => n.Column);
            var fields = schema.Fields.ExceptBy(notLearned, f => f.Name).DistinctBy(ColumnMerge.KeyOf);
            return new Listing(table, new(fields.Select(f => KeyValuePair.Create(ColumnMerge.KeyOf(f), f))));
        }

        public Usual? UsualOf(string key) => Table.Usual.TryGetValue(Fields[key].Name, out var usual) ? usual : null;
    }
}

/// <summary>An owner's name, and its published centre and scale of a column.</summary>
internal sealed record OwnerScale(string Owner, Usual Usual);

/// <summary>An owner's name, and its categories of a column.</summary>
internal sealed record OwnerCategories(string Owner, IReadOnlyList<string> Categories);
