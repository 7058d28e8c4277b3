namespace DemoFl.Analytics.Studies;

/// <summary>The screened counts of a factor, from which the coordinator decides which categories to merge.</summary>
/// <param name="rules">The rules on small cells.</param>
/// <param name="cells">The rows by category and then by group.</param>
internal sealed class CategoryCounts(SmallCellRules rules, long[][] cells)
{
    public int Levels => cells.Length;

    /// <summary>The categories that are not known to be empty.</summary>
    public List<int> Present { get; } = FindPresent(rules, cells);

    public long RowsOf(int level) => cells[level].Sum();

    /// <summary>Whether a category alone has enough rows in some group.</summary>
    public bool IsFrequent(int level) => Array.Exists(cells[level], count => rules.IsEnough(count));

    /// <summary>Whether these categories together have enough rows in every group, or are known to have none there.</summary>
    public bool IsSafe(List<int> levels) =>
        cells[0].Select((_, group) => levels.ConvertAll(level => cells[level][group])).All(rules.IsUnionEnoughOrNone);

    /// <summary>Joins rare categories of a scale with each other until they suffice, and the rest with the smaller neighbour.</summary>
    public List<List<int>> JoinNeighbours()
    {
        var groups = new List<List<int>>();
        var rare = new List<int>();
        foreach (int level in Present)
        {
            if (!IsSafe([level]))
            {
                rare.Add(level);
                if (IsSafe(rare))
                {
                    groups.Add(rare);
                    rare = [];
                }
            }
            else if (groups is [.., var below] && below.Sum(RowsOf) <= RowsOf(level))
            {
                below.AddRange(rare);
                groups.Add([level]);
                rare = [];
            }
            else
            {
                groups.Add([.. rare, level]);
                rare = [];
            }
        }

        groups.LastOrDefault()?.AddRange(rare);

        // A group in which a category is empty can have gained a few rows. With noise, a category that is safe alone stays so.
        while (!rules.HasNoise && groups.FindIndex(group => !IsSafe(group)) is >= 0 and int small)
        {
            if (groups.Count == 1)
            {
                return [];
            }

            int first = JoinsNext(groups, small) ? small : small - 1;
            groups[first].AddRange(groups[first + 1]);
            groups.RemoveAt(first + 1);
        }

        return groups;
    }

    /// <summary>Joins rare categories in a last one, with the smallest others as needed.</summary>
    /// <param name="other">A category that already stands for the rest, and joins them; -1 for none.</param>
    public List<List<int>> JoinInOther(int other)
    {
        var rare = Present.FindAll(level => !IsSafe([level]));
        if (rare.Count > 0 && Present.Contains(other) && !rare.Contains(other))
        {
            rare.Add(other);
        }

        while (rare.Count > 0 && !IsSafe(rare))
        {
            if (rare.Count == Present.Count)
            {
                return [];
            }

            // The first category is the reference, and joins last.
            int[] rest = [.. Present.Except(rare)];
            rare.Add(rest.Skip(1).DefaultIfEmpty(rest[0]).MinBy(RowsOf));
        }

        List<List<int>> groups = [.. Present.Except(rare).Select(level => new List<int> { level })];
        if (rare.Count > 0)
        {
            groups.Add(rare);
        }

        return groups;
    }

    private static List<int> FindPresent(SmallCellRules rules, long[][] cells)
    {
        var levels = Enumerable.Range(0, cells.Length);
        return [.. levels.Where(level => rules.HasNoise || cells[level].Sum() > 0)];
    }

    /// <summary>Whether the next group is the only neighbour of a small one, or the smaller of two.</summary>
    private bool JoinsNext(List<List<int>> groups, int small)
    {
        if (small == 0)
        {
            return true;
        }

        bool hasNext = small < groups.Count - 1;
        return hasNext && groups[small + 1].Sum(RowsOf) < groups[small - 1].Sum(RowsOf);
    }
}
