using System.Text.RegularExpressions;

namespace DemoFl.Rounds.Reporting;

/// <summary>A table as a journal sets it, for HTML and LaTeX. The console's job-parts.js follows the same rules.</summary>
internal sealed partial class TableLayout
{
    /// <summary>Stands for a value that is undefined or suppressed.</summary>
    public const string Dash = "–";

    /// <summary>Starts the first cell of a row that belongs to the row above, such as a variable's category.</summary>
    private const string Indent = "  ";

    public TableLayout(ResultTable table)
    {
        string?[][] texts = [.. table.Texts()];
        string[][] columns = [.. Enumerable.Range(0, table.Columns.Count).Select(FilledCells)];
        IsNumeric = [.. columns.Select((cells, i) => i > 0 && HoldsFigures(cells))];
        string[] widest = [.. columns.Select(cells => cells.Select(DecimalsOf).MaxBy(decimals => decimals?.Length) ?? "")];
        Rows = [.. texts.Select(row => row.Select(CellOf).ToArray())];

        string[] FilledCells(int column)
        {
            var cells = texts.Select(row => row[column] ?? "");
            return [.. cells.Where(text => text != "")];
        }

        Cell CellOf(string? text, int i)
        {
            bool isIndented = i == 0 && text?.StartsWith(Indent, StringComparison.Ordinal) == true;
            string padding = IsNumeric[i] && DecimalsOf(text ?? "") is { } decimals ? widest[i][decimals.Length..] : "";
            return new Cell(isIndented ? text![Indent.Length..] : text ?? Dash, isIndented, padding);
        }
    }

    /// <summary>For each column, whether it holds figures, which are aligned to the right.</summary>
    public bool[] IsNumeric { get; }

    public Cell[][] Rows { get; }

    /// <summary>A column of figures may have a few words, such as "reference".</summary>
    private static bool HoldsFigures(string[] cells) => 2 * cells.Count(Figure().IsMatch) >= cells.Length;

    /// <summary>A number's decimal point and a zero for each digit after it; null for other text.</summary>
    private static string? DecimalsOf(string text) =>
        PlainNumber().Match(text) is { Success: true } number
            ? string.Concat(number.Groups[1].Value.Select(c => c == '.' ? c : '0'))
            : null;

    [GeneratedRegex(@"\A[<>=~ ]*-?([0-9]|Inf\b|\z)")]
    private static partial Regex Figure();

    [GeneratedRegex(@"\A[<>=~]*-?[0-9]+(\.[0-9]+)?\z")]
    private static partial Regex PlainNumber();

    /// <summary>A cell's text. The invisible <paramref name="Padding"/> after it aligns the column's decimal points.</summary>
    public readonly record struct Cell(string Text, bool IsIndented, string Padding);
}
