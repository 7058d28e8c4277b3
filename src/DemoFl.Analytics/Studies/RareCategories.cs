using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Cell suppression by merging. A hidden cell could be recovered from the totals; a merged one cannot.</summary>
internal static class RareCategories
{
    private const long Dropped = 0,
        Merged = 1,
        Kept = 2;

    /// <summary>Merges the rare categories of variables that are compared. Numeric variables are returned as they are.</summary>
    /// <exception cref="StudyRefusal">Fewer than two categories of a variable remain.</exception>
    public static async Task<RowExpression[]> MergeAsync(Study study, params RowExpression[] variables)
    {
        var factors = new Queue<RowExpression?>(await MergeWithinAsync(study, Array.FindAll(variables, v => v.HasLevels), by: []));
        return Array.ConvertAll(variables, v => !v.HasLevels ? v
            : factors.Dequeue() is { Levels.Length: > 1 } merged ? merged
            : throw new StudyRefusal(
                $"'{v.Name}' lacks two categories with enough rows ({study.Minimum}); leave it out or widen the filter"
            ));
    }

    /// <summary>Merges categories until each has enough rows in every group; null for a factor where even all together do not.</summary>
    public static async Task<RowExpression?[]> MergeWithinAsync(Study study, RowExpression[] factors, RowExpression[] by)
    {
        int groups = Tabulation.Of(by).Labels.Length;
        var tables = factors.Select(factor =>
            Tabulation.Of([factor, .. by]) with
            {
                Redact = counts => Decide(study, [.. counts.Chunk(groups)]),
            }
        );
        return
        [
            .. factors.Zip(await study.ScreenAsync([.. tables]), (factor, fates) =>
                Apply(study, factor, [.. fates.Chunk(groups).Select(f => f[0])])
            ),
        ];
    }

    /// <summary>Maps a variable's categories to new ones; -1 makes a category missing.</summary>
    public static RowExpression Recode(RowExpression factor, Func<int, int> recode, IEnumerable<string> labels)
    {
        int[] codes = [.. Enumerable.Range(0, factor.Levels.Length).Select(recode)];
        var mapped = ExpressionOperators.Map(FieldType.Category, factor, level =>
            codes[(int)level] is >= 0 and int code ? code : double.NaN
        );
        return factor with { Evaluate = mapped.Evaluate, Key = $"{factor.Key}[{string.Join(',', codes)}]", Levels = [.. labels] };
    }

    /// <summary>
    /// Replaces each count by its category's fate. Rare categories are joined, with the smallest others as needed. Those that are known to
    /// be empty are dropped.
    /// </summary>
    private static long[] Decide(Study study, long[][] cells)
    {
        List<int> present = [.. Enumerable.Range(0, cells.Length).Where(level => study.IsStrict || cells[level].Sum() > 0)];
        var rare = present.FindAll(level => !IsSafe([level]));
        while (rare.Count > 0 && !IsSafe(rare))
        {
            if (rare.Count == present.Count)
            {
                return [.. cells.SelectMany(row => row, (_, _) => Dropped)];
            }

            rare.Add(present.Except(rare).MinBy(level => cells[level].Sum()));
        }

        return
        [
            .. cells.SelectMany(
                (row, level) =>
                    row.Select(_ =>
                        rare.Contains(level) ? Merged
                        : present.Contains(level) ? Kept
                        : Dropped
                    )
            ),
        ];

        bool IsSafe(List<int> levels) =>
            cells[0]
                .Select((_, group) => levels.Sum(level => cells[level][group]))
                .All(n => study.IsEnough(n, levels.Count) || (n == 0 && !study.IsStrict));
    }

    private static RowExpression? Apply(Study study, RowExpression factor, long[] fates)
    {
        int first = Array.IndexOf(fates, Merged);
        string label = string.Join(" + ", factor.Levels.Where((_, level) => fates[level] == Merged));
        if (first >= 0)
        {
            study.Warnings.Add($"The categories {label} of '{factor.Name}' are merged, because a cell is too small ({study.Minimum}).");
        }

        List<int> kept = [.. Enumerable.Range(0, fates.Length).Where(level => fates[level] == Kept || level == first)];
        var labels = kept.Select(level => level == first ? label : factor.Levels[level]);
        return kept is [] ? null : Recode(factor, level => kept.IndexOf(fates[level] == Merged ? first : level), labels);
    }
}
