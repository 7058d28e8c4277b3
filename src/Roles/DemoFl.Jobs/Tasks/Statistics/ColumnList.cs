using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>Splits lists of column names, which may themselves contain the separator.</summary>
internal static class ColumnList
{
    public static List<string> Names(TableSchema schema, string list) => Split(list, ',', name => IndexOf(schema, name) >= 0);

    /// <summary>Pairs such as <c>sex,disease; sex,smoker</c>.</summary>
    /// <exception cref="SettingsException">An item is not two columns of the schema.</exception>
    public static IEnumerable<(int Down, int Across)> Pairs(TableSchema schema, string list)
    {
        string known = string.Join(", ", schema.Fields.Where(field => field.HasLevels).Select(field => field.Name));
        return Split(list, ';', pair => PairOf(schema, pair) is not null)
            .ConvertAll(pair =>
                PairOf(schema, pair)
                ?? throw new SettingsException($"cross {pair} is not two fields of the schema with a comma between them; it has {known}.")
            );
    }

    private static (int, int)? PairOf(TableSchema schema, string pair)
    {
        for (int comma = pair.IndexOf(','); comma > 0; comma = pair.IndexOf(',', comma + 1))
        {
            int down = IndexOf(schema, pair[..comma]);
            int across = IndexOf(schema, pair[(comma + 1)..]);
            if (down >= 0 && across >= 0)
            {
                return (down, across);
            }
        }

        return null;
    }

    private static int IndexOf(TableSchema schema, string name)
    {
        var names = schema.Fields.Select(field => field.Name).ToList();
        return names.IndexOf(name.Trim());
    }

    /// <summary>Takes the longest known item at each position.</summary>
    private static List<string> Split(string list, char separator, Func<string, bool> isKnown)
    {
        const int MaxParts = 32;
        var items = new List<string>();
        string[] parts = list.Split(separator);
        for (int first = 0, length; first < parts.Length; first += length)
        {
            length = Enumerable.Range(1, Math.Min(MaxParts, parts.Length - first)).LastOrDefault(count => isKnown(ItemOf(count)), 1);
            items.Add(ItemOf(length));

            string ItemOf(int count) => string.Join(separator, parts, first, count).Trim();
        }

        return items;
    }
}
