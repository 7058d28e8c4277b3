using System.Buffers;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>The rows that Markdown, psql, sqlcmd and people draw around a table's data: rulers, and a closing count of rows.</summary>
internal static partial class LayoutRow
{
    /// <summary>The first bytes of such rows, to rule out most others quickly. Box-drawing characters begin with 0xE2.</summary>
    private static readonly SearchValues<byte> Starts = SearchValues.Create([.. "-=_:+|("u8, 0xE2]);

    /// <summary>Whether a row is layout wherever it stands. A row of single dashes may be negative findings.</summary>
    public static bool Is(Row row)
    {
        var text = FirstText(row);
        if (text.IsEmpty || !Starts.Contains(text[0]) || char.IsAsciiDigit((char)text[^1]))
        {
            return false;
        }

        string[] cells = TextsOf(row);
        if (cells is [var only] && RowCount().IsMatch(only))
        {
            return true;
        }

        bool fillsRow = cells.Length > 1 && cells.Length == row.Count && cells.All(cell => cell.Length == 2);
        return AreStrokes(cells) && (fillsRow || cells.Any(cell => cell.Length >= 3));
    }

    /// <summary>Whether the row beneath the header has only dashes, of which one stands above more than a sign.</summary>
    public static bool IsShortRuler(Row row, Row next)
    {
        var columns = Enumerable.Range(0, Math.Min(row.Count, next.Count));
        var dashed = columns.Where(column => CellText.Of(row[column]).Length > 0);
        return AreStrokes(TextsOf(row)) && dashed.Any(column => CellText.Of(next[column]).Any(char.IsLetterOrDigit));
    }

    private static ReadOnlySpan<byte> FirstText(Row row)
    {
        for (int i = 0; i < row.Count; i++)
        {
            if (row.TryGetNumber(i, out _) || !row.BytesOf(i).IsEmpty)
            {
                return row.BytesOf(i);
            }
        }

        return [];
    }

    private static string[] TextsOf(Row row)
    {
        var texts = Enumerable.Range(0, row.Count).Select(i => CellText.Of(row[i]));
        return [.. texts.Select(FormulaGuard.Unguarded).Where(text => text.Length > 0)];
    }

    private static bool AreStrokes(string[] cells) => cells.All(Strokes().IsMatch);

    [GeneratedRegex(@"^[:+| ]*[-=_\u2013\u2014\u2500-\u257F][-=_\u2013\u2014\u2500-\u257F:+| ]*$")]
    private static partial Regex Strokes();

    [GeneratedRegex(@"^\([0-9]+ rows?(\(s\))?( affected)?\)$", RegexOptions.ExplicitCapture)]
    private static partial Regex RowCount();
}
