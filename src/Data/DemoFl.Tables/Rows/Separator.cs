using System.Text;

namespace DemoFl.Tables;

/// <summary>Detects the delimiter of a text file.</summary>
internal static class Separator
{
    private const int MostRows = 200;

    /// <summary>Delimiters in order of preference.</summary>
    private static readonly byte[] Known = [(byte)',', (byte)';', (byte)'\t', (byte)'|'];

    /// <summary>The delimiter and length of an Excel-style first line such as <c>sep=;</c>; null and 0 without one.</summary>
    public static (byte? Separator, int Length) Declared(ReadOnlySpan<byte> text)
    {
        int end = text.IndexOfAny((byte)'\n', (byte)'\r');
        if (
            end is < 5 or > 7
            || Encoding.Latin1.GetString(text[..end]).Trim('"') is not { Length: 5 } line
            || !line.StartsWith("sep=", StringComparison.OrdinalIgnoreCase)
        )
        {
            return (null, 0);
        }

        return ((byte)line[4], text[end..].StartsWith("\r\n"u8) ? end + 2 : end + 1);
    }

    /// <summary>Picks the delimiter that gives the most rows of equal width. Ties go to more numeric cells, then to preference.</summary>
    /// <param name="text">The beginning of the file.</param>
    /// <param name="isAll">Whether the text is the entire file.</param>
    public static byte Find(ReadOnlySpan<byte> text, bool isAll)
    {
        byte best = Known[0];
        (double Even, double Numbers) most = default;
        foreach (byte separator in Known)
        {
            var fit = FitOf(text, isAll, separator);
            if (fit.CompareTo(most) > 0)
            {
                best = separator;
                most = fit;
            }
        }

        return best;
    }

    private static (double Even, double Numbers) FitOf(ReadOnlySpan<byte> text, bool isAll, byte separator)
    {
        var splitter = new LineSplitter(separator);
        var row = new Row();
        var widths = new Dictionary<int, int>();
        int rows = 0,
            cells = 0,
            numbers = 0;
        while (rows < MostRows && !text.IsEmpty)
        {
            row.Begin(0);
            int length = splitter.Split(text, isAll, row);
            if (length == 0)
            {
                break;
            }

            text = text[length..];
            if (!row.IsBlankFrom(0))
            {
                rows++;
                widths[row.Count] = widths.GetValueOrDefault(row.Count) + 1;
                cells += row.Count;
                numbers += NumbersIn(row);
            }
        }

        // Single-column rows do not count: any wrong delimiter produces them.
        int even = widths.Where(w => w.Key > 1).Select(w => w.Value).DefaultIfEmpty().Max();
        return rows == 0 ? default : ((double)even / rows, (double)numbers / cells);
    }

    private static int NumbersIn(Row row)
    {
        int numbers = 0;
        for (int i = 0; i < row.Count; i++)
        {
            numbers += NumberParser.Read(CellText.Of(row[i])) is null ? 0 : 1;
        }

        return numbers;
    }
}
