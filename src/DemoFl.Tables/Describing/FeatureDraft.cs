namespace DemoFl.Tables;

/// <summary>Drafts the properties without which a linear model or neural network would learn nothing from a column.</summary>
internal static class FeatureDraft
{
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

        var numbers = new NumberSpread(cells.Where(c => !double.IsNaN(c.Number)).Select(c => (c.Number, (long)c.Count)));
        if (numbers.Distinct < 2)
        {
            return field with { Indicator = hasBlanks };
        }

        // Others read the schema, so the constants are round, and come from enough rows.
        var (mean, deviation) = numbers.Moments();
        if (column.Present < FieldDraft.LeastRows || !(deviation is > 0 and < 1e100) || !Rounding.ExceedsFloat(mean, deviation))
        {
            return field;
        }

        double scale = Bounds.Down(deviation);
        return field with
        {
            Indicator = hasBlanks,
            Source = field.Source with { Center = SchemaText.Element(Math.Round(mean / scale) * scale), Scale = SchemaText.Element(scale) },
        };
    }
}
