namespace DemoFl.Cli.Commands;

/// <summary>A line that is added ('+'), removed ('-') or kept (' '). A removed line has its number in the old text.</summary>
internal readonly record struct DiffLine(char Mark, int Number, string Text);

/// <summary>
/// The difference between two texts, by their longest common subsequence of lines. DiffPlex has no bound on its quadratic time, and takes
/// 1.4 s for two unlike files of 20,000 lines, which an analyst may send.
/// </summary>
internal static class LineDiff
{
    private const int Context = 3;

    /// <summary>Bounds time and memory. A larger changed region is shown as removed and added whole.</summary>
    private const long MaxCells = 4_000_000;

    /// <summary>The changed lines, with a few kept ones around each.</summary>
    public static IEnumerable<DiffLine> Of(string[] before, string[] after)
    {
        DiffLine[] all = [.. Align(before, after)];
        return all.Where((_, index) => IsNearChange(all, index));
    }

    public static IEnumerable<DiffLine> Align(string[] before, string[] after)
    {
        int head = before.AsSpan().CommonPrefixLength(after);
        int tail = CommonSuffixLength(before[head..], after[head..]);
        var changes = MarksOf(before[head..^tail], after[head..^tail]);
        string marks = new string(' ', head) + string.Concat(changes) + new string(' ', tail);
        int old = 0;
        int now = 0;
        foreach (char mark in marks)
        {
            old += mark == '+' ? 0 : 1;
            now += mark == '-' ? 0 : 1;
            yield return mark == '-' ? new(mark, old, before[old - 1]) : new(mark, now, after[now - 1]);
        }
    }

    private static bool IsNearChange(DiffLine[] lines, int index)
    {
        int start = Math.Max(0, index - Context);
        int end = Math.Min(lines.Length, index + Context + 1);
        return lines[start..end].Any(line => line.Mark != ' ');
    }

    private static int CommonSuffixLength(string[] before, string[] after)
    {
        int shorter = Math.Min(before.Length, after.Length);
        int length = 0;
        while (length < shorter && before[^(length + 1)] == after[^(length + 1)])
        {
            length++;
        }

        return length;
    }

    private static List<char> MarksOf(string[] before, string[] after)
    {
        int[][]? common = (long)before.Length * after.Length <= MaxCells ? CommonLengths(before, after) : null;
        List<char> marks = [];
        int i = 0;
        int j = 0;
        while (common is not null && i < before.Length && j < after.Length)
        {
            char change = common[i + 1][j] >= common[i][j + 1] ? '-' : '+';
            marks.Add(before[i] == after[j] ? ' ' : change);
            i += marks[^1] == '+' ? 0 : 1;
            j += marks[^1] == '-' ? 0 : 1;
        }

        return [.. marks, .. new string('-', before.Length - i), .. new string('+', after.Length - j)];
    }

    /// <summary>The length of the longest common subsequence of every pair of suffixes.</summary>
    private static int[][] CommonLengths(string[] before, string[] after)
    {
        int[][] common = new int[before.Length + 1][];
        common[^1] = new int[after.Length + 1];
        for (int i = before.Length - 1; i >= 0; i--)
        {
            int[] row = new int[after.Length + 1];
            int[] below = common[i + 1];
            for (int j = after.Length - 1; j >= 0; j--)
            {
                if (before[i] == after[j])
                {
                    row[j] = below[j + 1] + 1;
                }
                else
                {
                    row[j] = Math.Max(below[j], row[j + 1]);
                }
            }

            common[i] = row;
        }

        return common;
    }
}
