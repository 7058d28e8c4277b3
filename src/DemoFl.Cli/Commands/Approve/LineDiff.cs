namespace DemoFl.Cli.Commands;

/// <summary>A line that is added ('+'), removed ('-') or kept (' '). A removed line has its number in the old text.</summary>
internal readonly record struct DiffLine(char Mark, int Number, string Text);

/// <summary>The difference between two texts, by their longest common subsequence of lines.</summary>
internal static class LineDiff
{
    private const int Context = 3;

    /// <summary>Bounds time and memory. A larger changed region is shown as removed and added whole.</summary>
    private const long MaxCells = 4_000_000;

    /// <summary>The changed lines, with a few kept ones around each.</summary>
    public static IEnumerable<DiffLine> Of(string[] before, string[] after)
    {
        DiffLine[] all = [.. Align(before, after)];
        return all.Where((_, i) => all[Math.Max(0, i - Context)..Math.Min(all.Length, i + Context + 1)].Any(near => near.Mark != ' '));
    }

    public static IEnumerable<DiffLine> Align(string[] before, string[] after)
    {
        int head = before.AsSpan().CommonPrefixLength(after);
        int tail = before.Skip(head).Reverse().Zip(after.Skip(head).Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        string marks = new string(' ', head) + string.Concat(MarksOf(before[head..^tail], after[head..^tail])) + new string(' ', tail);
        int old = 0;
        int now = 0;
        foreach (char mark in marks)
        {
            old += mark == '+' ? 0 : 1;
            now += mark == '-' ? 0 : 1;
            yield return mark == '-' ? new(mark, old, before[old - 1]) : new(mark, now, after[now - 1]);
        }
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
        int[][] common = [.. Enumerable.Range(0, before.Length + 1).Select(_ => new int[after.Length + 1])];
        for (int i = before.Length - 1; i >= 0; i--)
        {
            for (int j = after.Length - 1; j >= 0; j--)
            {
                common[i][j] = before[i] == after[j] ? common[i + 1][j + 1] + 1 : Math.Max(common[i + 1][j], common[i][j + 1]);
            }
        }

        return common;
    }
}
