using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Cell suppression by merging. A hidden cell could be recovered from the totals; a merged one cannot.</summary>
internal static class RareCategories
{
    /// <summary>The label of merged categories that have no order, unless one of them is frequent.</summary>
    public const string Other = "other";

    /// <summary>Merges the rare categories of variables that are compared. Numeric variables are returned as they are.</summary>
    /// <exception cref="StudyRefusal">Fewer than two categories of a variable remain.</exception>
    public static async Task<RowExpression[]> MergeAsync(Study study, params RowExpression[] variables)
    {
        var factors = new Queue<RowExpression?>(await MergeWithinAsync(study, Array.FindAll(variables, v => v.HasLevels), by: []));
        return Array.ConvertAll(variables, variable => variable.HasLevels ? NextMerged(variable.Name) : variable);

        RowExpression NextMerged(string name)
        {
            if (factors.Dequeue() is not { Levels.Length: > 1 } merged)
            {
                throw new StudyRefusal(
                    $"'{name}' lacks two categories with enough rows ({study.SmallCells.Minimum}); leave it out or widen the filter"
                );
            }

            return merged;
        }
    }

    /// <summary>Merges categories until each has enough rows in every group; null for a factor where even all together do not.</summary>
    public static async Task<RowExpression?[]> MergeWithinAsync(Study study, RowExpression[] factors, RowExpression[] by)
    {
        int groups = Tabulation.Of(by).Labels.Length;
        var tables = factors.Select(factor =>
            Tabulation.Of([factor, .. by]) with
            {
                Redact = counts =>
                {
                    long[] fates = FatesOf(study, factor, new CategoryCounts(study.SmallCells, [.. counts.Chunk(groups)]));
                    return [.. fates.SelectMany(fate => Enumerable.Repeat(fate, groups))];
                },
            }
        );
        long[][] screened = await study.Cells.ScreenAsync([.. tables]);
        return [.. factors.Zip(screened, Merge)];

        RowExpression? Merge(RowExpression factor, long[] cells)
        {
            // A category's fate is repeated in each of its cells.
            long[] fates = [.. cells.Chunk(groups).Select(ofCategory => ofCategory[0])];
            return Apply(study, factor, fates);
        }
    }

    /// <summary>Maps a variable's categories to new ones; -1 makes a category missing.</summary>
    public static RowExpression Recode(RowExpression factor, Func<int, int> recode, IEnumerable<string> labels)
    {
        int[] codes = [.. Enumerable.Range(0, factor.Levels.Length).Select(recode)];
        var mapped = ExpressionOperators.Map(FieldType.Category, factor, level =>
            codes[(int)level] is >= 0 and int code ? code : double.NaN
        );
        return factor with
        {
            Evaluate = mapped.Evaluate,
            Key = $"{factor.Key}[{string.Join(',', codes)}]",
            Levels = [.. labels],
            Codes = factor.Codes?.Select(code => code < 0 ? -1 : codes[code]).ToArray() ?? codes,
        };
    }

    /// <summary>Whether merging has left one category, which holds every row and so describes none.</summary>
    public static bool AreAllMerged(RowExpression factor) => factor.Levels.Length == 1 && factor.Codes?.Count(code => code == 0) > 1;

    /// <summary>
    /// Replaces each category's counts by the number of the category that it becomes, from 1; by 0 if it is dropped. The last number
    /// exceeds the count of categories if a frequent one has joined the rare ones. It does not say which.
    /// </summary>
    private static long[] FatesOf(Study study, RowExpression factor, CategoryCounts counts)
    {
        bool isOrdered = study.Labels.IsOrdered(factor);
        int other = factor.Levels.IndexOf(Other, 0, StringComparer.OrdinalIgnoreCase);
        var groups = isOrdered ? counts.JoinNeighbours() : counts.JoinInOther(other);
        long[] fates = new long[counts.Levels];
        foreach (var (index, group) in groups.Index())
        {
            group.ForEach(level => fates[level] = index + 1);
        }

        if (!isOrdered && groups is [_, .., { Count: > 1 } merged] && merged.Exists(IsAbsorbed))
        {
            merged.ForEach(level => fates[level] = counts.Levels + 1);
        }

        return fates;

        bool IsAbsorbed(int level) => level != other && counts.IsFrequent(level);
    }

    /// <summary>The categories that the fates leave, each as the original ones that it joins.</summary>
    private static int[][] GroupsOf(long[] fates)
    {
        var kept = Enumerable.Range(0, fates.Length).Where(level => fates[level] > 0);
        var byFate = kept.OrderBy(level => fates[level]).GroupBy(level => fates[level]);
        return [.. byFate.Select(levels => levels.ToArray())];
    }

    private static RowExpression? Apply(Study study, RowExpression factor, long[] fates)
    {
        int[][] groups = GroupsOf(fates);
        var codes = groups.SelectMany((group, code) => group.Select(level => (level, code))).ToDictionary();
        bool isOrdered = study.Labels.IsOrdered(factor);
        bool hasOther = !isOrdered && groups is [_, .., { Length: > 1 }];
        bool holdsFrequent = Array.Exists(fates, fate => fate > fates.Length);
        string[] labels = Array.ConvertAll(groups, group => LabelOf(Array.ConvertAll(group, level => factor.Levels[level])));
        var merged = Recode(factor, level => codes.GetValueOrDefault(level, -1), labels) with { OtherLabel = hasOther ? labels[^1] : null };
        study.LoggedWeights.AddMerged(merged);
        return groups is [] ? null : merged;

        string LabelOf(string[] parts)
        {
            if (parts is [var only])
            {
                return only;
            }

            string listed = isOrdered ? StudyLabels.Join(parts) : string.Join(" + ", parts);
            if (groups.Length == 1)
            {
                // The caller refuses or suppresses the variable.
                return listed;
            }

            string label = hasOther && !holdsFrequent ? Other : listed;
            study.Labels.AddMerged(factor, label, parts);
            study.Diagnostics.Add(
                StudyCodes.CategoriesMerged.Of(
                    $"{factor.Name}: {listed}",
                    $"The categories {listed} of '{factor.Name}' are merged{(label == listed ? "" : $" into '{label}'")}, "
                        + $"because a cell is too small ({study.SmallCells.Minimum})."
                )
            );
            return label;
        }
    }
}
