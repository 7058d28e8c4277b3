using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A numeric column that a question names without the agreed schema, as a histogram does.</summary>
internal static class NamedColumn
{
    /// <summary>Opens a table with the mapping's entries for these fields, which may have the agreed names or the file's.</summary>
    /// <exception cref="NoAnswerException">A column is not allowed, or is converted or recoded. Neither depends on a cell.</exception>
    public static SchemaRows Open(string path, TableSchema schema, TableMapping mapping, TableOptions options, DatasetLimits limits)
    {
        var entries = TableMapping.None.Fields;
        foreach (string name in schema.Fields.Select(field => field.Name))
        {
            string agreed = AgreedName(path, name, mapping, options) ?? name;
            var entry = mapping.Of(agreed);
            if (limits.Columns?.Contains(entry.Column ?? name) == false)
            {
                throw new NoAnswerException($"its owner does not let the column '{name}' be read");
            }

            // Under the file's own name, such as temp, other sites may have another unit.
            bool isRenamed = NameKey.FindColumn([agreed], name) < 0;
            if (isRenamed && entry.Converts)
            {
                throw new NoAnswerException($"its mapping converts '{name}' to another unit; ask for the column by its name in the schema");
            }

            if (!entry.Codes.IsEmpty)
            {
                throw new NoAnswerException($"its mapping reads '{name}' as categories; count them with the task statistics");
            }

            entries = entries.Add(name, entry);
        }

        return SchemaRows.Open(path, schema, mapping with { Fields = entries }, options);
    }

    /// <summary>Reads the only field, with NaN for missing values.</summary>
    /// <exception cref="NoAnswerException">There is no such column.</exception>
    public static double[] Read(SchemaRows rows)
    {
        int column = rows.PositionOf(0);
        if (column < 0)
        {
            throw new NoAnswerException($"its dataset has no column '{rows.Schema.Fields[0].Name}'");
        }

        var values = new List<double>();
        while (rows.Read())
        {
            if (double.IsNaN(rows[0]) && rows.Misfits.WithRare.FirstOrDefault() is { } misfit)
            {
                throw TableFailure.Mark(
                    rows.Table.Malformed(column, "which is neither a number nor missing; correct it or name another column"),
                    misfit
                );
            }

            values.Add(rows[0]);
        }

        return [.. values];
    }

    /// <summary>The key of the mapping's entry that has this name or reads this column; null if there is none.</summary>
    private static string? AgreedName(string path, string name, TableMapping mapping, TableOptions options)
    {
        if (mapping.Fields.IsEmpty)
        {
            return null;
        }

        if (mapping.Fields.ContainsKey(name))
        {
            return name;
        }

        using var table = TableReader.Open(path, mapping.Complete(options) with { HasNames = true });
        int column = SchemaRows.ColumnOf(table, name, mapped: null);
        if (column < 0)
        {
            return mapping.Fields.Keys.FirstOrDefault(key => NameKey.Of(key) == NameKey.Of(name));
        }

        return mapping.Fields.Keys.FirstOrDefault(key => ColumnReadBy(key) == column);

        int ColumnReadBy(string key) => SchemaRows.ColumnOf(table, mapping.Of(key).Column ?? key, mapped: null);
    }
}
