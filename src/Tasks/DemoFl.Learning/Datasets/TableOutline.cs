using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>The shape of a table, without any of its values.</summary>
/// <param name="Rows">The data rows, without a row of units and rows of totals.</param>
/// <param name="Columns">The columns' names in the file, or their positions if it has no header.</param>
/// <param name="HasNames">Whether it has a header.</param>
internal sealed record TableOutline(long Rows, IReadOnlyList<string> Columns, bool HasNames)
{
    /// <summary>Reads the whole table.</summary>
    public static TableOutline Read(string path, string label, TableMapping mapping, TableOptions options)
    {
        using var table = Open(path, label, options);
        var withHeader = table.HasNames ? options with { HasNames = true } : options;
        using var rows = new DataRows(table, withHeader, mapping.KeepsTotals, mapping.KeepsFirstRow);
        long count = 0;
        while (rows.Read())
        {
            count++;
        }

        return new TableOutline(count, table.Columns, table.HasNames);
    }

    private static TableReader Open(string path, string label, TableOptions options)
    {
        try
        {
            return TableExamples.Open(path, label, options);
        }
        catch (InvalidDataException) when (options.HasNames is null)
        {
            // A first line that could be a header or data is a header for every job with a schema. Any other fault recurs.
            return TableReader.Open(path, options with { HasNames = true });
        }
    }
}
