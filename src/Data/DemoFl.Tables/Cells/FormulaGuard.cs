using System.Buffers;
using System.Globalization;

namespace DemoFl.Tables;

/// <summary>
/// Escapes CSV cells against formula injection. A leading apostrophe makes spreadsheets treat a would-be formula as text.
/// </summary>
internal static class FormulaGuard
{
    private static readonly SearchValues<char> Special = SearchValues.Create(";\t|\"\r\n");

    /// <summary>Characters that start a formula, including their full-width forms.</summary>
    private static readonly SearchValues<char> Starts = SearchValues.Create("=+-@\t\r\uFF1D\uFF0B\uFF0D\uFF20");

    /// <summary>Escapes and, if needed, quotes a cell so that it reads back unchanged and is never evaluated.</summary>
    public static string Cell(string text) => Quoted(Guarded(text), ',');

    /// <summary>Adds the escaping apostrophe where it is needed.</summary>
    internal static string Guarded(string text) =>
        BeginsFormula(text) && !double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _) ? $"'{text}" : text;

    /// <summary>Quotes a cell that holds the separator or another special character. Between semicolons a comma needs no quotes.</summary>
    internal static string Quoted(string text, char separator) =>
        text.AsSpan().ContainsAny(Special) || text.Contains(separator, StringComparison.Ordinal)
            ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : text;

    /// <summary>Removes the escaping apostrophe.</summary>
    internal static string Unguarded(string cell) => cell.StartsWith('\'') && BeginsFormula(cell[1..]) ? cell[1..] : cell;

    private static bool BeginsFormula(string text) => text.Length > 0 && Starts.Contains(text[0]);
}
