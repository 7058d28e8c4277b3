namespace DemoFl.Tables;

/// <summary>
/// Drafts many numbered columns of one quantity alike, such as an image's pixels. One at the edge may be constant or nearly so, which
/// would raise a question in any other column.
/// </summary>
internal static class ColumnSeries
{
    private const int FewestColumns = 50;

    /// <summary>Gives a series' usual field to its other columns, unless they hold something that the usual ones do not.</summary>
    public static SchemaField[] Unified(ColumnTally[] columns, SchemaField[] fields, string? target)
    {
        SchemaField[] unified = [.. fields];
        var inputs = Enumerable.Range(0, columns.Length).Where(index => columns[index].Name != target);
        foreach (var series in inputs.GroupBy(index => StemOf(columns[index].Name)).Where(series => series.Count() >= FewestColumns))
        {
            var settled = series.Where(index => fields[index] is { IsNumeric: true, Question: null });
            var kinds = settled.GroupBy(index => fields[index] with { Name = series.Key });
            int[]? usual = kinds.MaxBy(alike => alike.Count())?.ToArray();
            if (usual is null || 2 * usual.Length <= series.Count())
            {
                continue;
            }

            var field = fields[usual[0]];
            var spreads = Array.ConvertAll(usual, index => columns[index].Numbers());
            double lowest = spreads.Min(spread => spread.Lowest);
            double highest = spreads.Max(spread => spread.Highest);
            foreach (int index in series.Except(usual).Where(index => Fits(columns[index], field, lowest, highest)))
            {
                unified[index] = field with { Name = columns[index].Name };
            }
        }

        return unified;
    }

    private static string StemOf(string name) => $"#{string.Concat(name.Where(letter => !char.IsAsciiDigit(letter)))}";

    private static bool Fits(ColumnTally column, SchemaField usual, double lowest, double highest)
    {
        bool hasOnlyNumbers = column.Present > 0 && column.Kinds.Numbers == column.Present;
        if (!hasOnlyNumbers || column.Declared is not null || column.Cells.Any(cell => cell.Quantity is not null))
        {
            return false;
        }

        var numbers = column.Numbers();
        bool fitsType = usual.Type == FieldType.Number || column.Cells.All(cell => cell.Text.All(char.IsAsciiDigit));
        return fitsType && numbers.Lowest >= lowest && numbers.Highest <= highest;
    }
}
