using System.Globalization;

namespace DemoFl.Tables.Tests;

/// <summary>Renders a table as one line per row, with bars between cells and invariant numbers.</summary>
internal static class Cells
{
    public static string Refusal(string path) => Assert.Throws<InvalidDataException>(() => Of(path)).Message;

    public static string[] Of(string path, TableOptions? options = null)
    {
        using var table = TableReader.Open(path, options);
        var lines = new List<string> { string.Join('|', table.Columns) };
        while (table.Read())
        {
            lines.Add(
                string.Join(
                    '|',
                    Enumerable
                        .Range(0, table.Columns.Count)
                        .Select(i =>
                        {
                            if (table.IsMissing(i))
                            {
                                return "";
                            }

                            if (table.TryGetNumber(i, out double value))
                            {
                                return value.ToString("R", CultureInfo.InvariantCulture);
                            }

                            return table.TextOf(i);
                        })
                )
            );
        }

        return [.. lines];
    }
}
