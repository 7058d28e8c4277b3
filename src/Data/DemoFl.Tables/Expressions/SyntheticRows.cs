namespace DemoFl.Tables.Expressions;

/// <summary>
/// Pseudo-random rows that show how an expression behaves, however it is spelt. They are always the same, and hold no data, so a refusal
/// that rests on them reveals nothing.
/// </summary>
internal static class SyntheticRows
{
    private const int Count = 400;
    private const double MissingShare = 0.1;
    private const double LargestNumber = 100_000;

    /// <summary>Dates lie within this many days of 1970.</summary>
    private const double DateRange = 40_000;

    /// <summary>The rows, by schema field. Numbers ignore the schema's bounds, and half of them are digits, as codes are.</summary>
    /// <param name="schema">The schema.</param>
    /// <param name="fields">The fields that get values. All others are missing.</param>
    /// <param name="known">The only values of some fields, or null.</param>
    public static double[][] Of(TableSchema schema, IEnumerable<int> fields, IReadOnlyDictionary<int, double[]>? known = null)
    {
        var random = new Random(0);
        int[] drawn = [.. fields.Distinct()];
        double[][] rows = new double[Count][];
        for (int i = 0; i < rows.Length; i++)
        {
            rows[i] = [.. Enumerable.Repeat(double.NaN, schema.Fields.Length)];
            foreach (int field in drawn.Where(_ => random.NextDouble() >= MissingShare))
            {
                double[]? values = known?.GetValueOrDefault(field);
                rows[i][field] = values is null ? ValueOf(schema.Fields[field], random) : values[random.Next(values.Length)];
            }
        }

        return rows;
    }

    /// <summary>A copy of a row with another value in one field.</summary>
    public static double[] With(double[] row, int field, double value)
    {
        double[] copy = [.. row];
        copy[field] = value;
        return copy;
    }

    private static double ValueOf(SchemaField field, Random random)
    {
        if (field.HasLevels)
        {
            return random.Next(field.Levels.Length);
        }

        if (field.Type == FieldType.Date)
        {
            return DateRange * ((2 * random.NextDouble()) - 1);
        }

        return random.Next(2) == 0 ? random.Next(10) : Math.Round(Math.Pow(LargestNumber, random.NextDouble()));
    }
}
