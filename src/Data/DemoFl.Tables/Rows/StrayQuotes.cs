using System.Text;

namespace DemoFl.Tables;

/// <summary>
/// Tells a quoted cell with line breaks from the rows between two quotation marks that are only text, such as an inch mark in an export
/// that quotes nothing. Both are valid CSV, but only the latter has lines that resemble each other cell by cell.
/// </summary>
internal static class StrayQuotes
{
    /// <summary>Whether the first line of a row, and most of the others, would be whole rows if no quote were special.</summary>
    /// <param name="row">The text of a row that spans lines.</param>
    /// <param name="separator">The delimiter.</param>
    /// <param name="width">The number of cells in a row of the table.</param>
    public static bool EncloseRows(ReadOnlySpan<byte> row, char separator, int width)
    {
        string[] lines = Encoding.Latin1.GetString(row).Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries);
        string[] first = lines[0].Split(separator, StringSplitOptions.TrimEntries);
        if (first.Length != width)
        {
            return false;
        }

        int rows = lines.Skip(1).Count(line => AreAlike(first, line.Split(separator, StringSplitOptions.TrimEntries)));
        return 2 * rows > lines.Length - 1;
    }

    /// <summary>Commas in prose can give a line the width of a row, but hardly its numbers and categories in the same places.</summary>
    private static bool AreAlike(string[] row, string[] line)
    {
        if (line.Length != row.Length)
        {
            return false;
        }

        var pairs = row.Zip(line).Where(pair => IsPlain(pair.First) && IsPlain(pair.Second)).ToList();
        int agreeing = pairs.Count(pair => pair.First == pair.Second || (HasDigit(pair.First) && HasDigit(pair.Second)));
        int differing = pairs.Count(pair => HasDigit(pair.First) != HasDigit(pair.Second));
        return agreeing > differing;
    }

    private static bool IsPlain(string cell) => !MissingValue.Is(cell) && !cell.Contains('"', StringComparison.Ordinal);

    private static bool HasDigit(string cell) => cell.Any(char.IsAsciiDigit);
}
