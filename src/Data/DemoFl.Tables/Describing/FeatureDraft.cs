namespace DemoFl.Tables;

/// <summary>Drafts the properties without which a linear model or neural network would learn nothing from a column.</summary>
internal static class FeatureDraft
{
    /// <summary>The distance from a fixed centre, in scales, beyond which the constants do not suit a site's typical value.</summary>
    private const int FarScales = 5;

    public static SchemaField AddTo(SchemaField field, ColumnTally column)
    {
        bool hasBlanks = column.Missing >= FieldDraft.LeastRows;
        TalliedCell[] cells = [.. column.Cells.Where(c => !field.Missing.Contains(c.Text))];
        if (field.Type == FieldType.YesNo)
        {
            // A tick box. Imputing its mean would tick every blank.
            return field with { Indicator = hasBlanks && cells.DistinctBy(c => CategoryCells.Meant(field, c.Text)).Count() == 1 };
        }

        if (!field.IsNumeric)
        {
            return field;
        }

        double seconds = DurationCell.SecondsIn(field.Unit) ?? 1;
        double ValueOf(TalliedCell cell) =>
            column.HasTypedDurations || cell.Quantity?.IsDuration == true ? cell.Number / seconds : cell.Number;
        var numeric = cells.Where(cell => cell.IsNumber);
        var numbers = new NumberSpread(numeric.Select(cell => (ValueOf(cell), (long)cell.Count)));
        if (numbers.Distinct < 2)
        {
            return field with { Indicator = hasBlanks };
        }

        // Others read the schema, so the constants are round, and come from enough persons.
        var (mean, deviation) = numbers.Moments();
        if (!TalliedCell.AreFrequent(column.Cells) || !(deviation is > 0 and < 1e100) || !Rounding.ExceedsFloat(mean, deviation))
        {
            return field;
        }

        return Scaled(field, mean, deviation) with
        {
            Indicator = hasBlanks,
        };
    }

    /// <summary>Widens a fixed scale that another owner's numbers exceed by far, or removes it if float32 can resolve them.</summary>
    /// <returns>Null if the scale suits them.</returns>
    public static SchemaField? Widened(SchemaField field, (double Center, double Scale) given, IReadOnlyList<double> numbers)
    {
        // The median, because a few errors must not flatten all other values.
        double distance = numbers.Select(n => Math.Abs(n - given.Center)).Order().ElementAtOrDefault(numbers.Count / 2);
        if (numbers.Count < FieldDraft.LeastRows || distance <= FarScales * given.Scale)
        {
            return null;
        }

        if (Rounding.ExceedsFloat(given.Center, distance))
        {
            return Scaled(field, given.Center, distance);
        }

        return field with
        {
            Source = field.Source with { Center = null, Scale = null },
        };
    }

    private static SchemaField Scaled(SchemaField field, double mean, double deviation)
    {
        double scale = Bounds.Down(deviation);
        return field with
        {
            Source = field.Source with { Center = SchemaText.Element(Math.Round(mean / scale) * scale), Scale = SchemaText.Element(scale) },
        };
    }
}
