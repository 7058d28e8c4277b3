using System.Collections.Immutable;
using DemoFl.Privacy;

namespace DemoFl.Analytics;

/// <summary>
/// Decides which categories get their own coefficient. A category with fewer than m rows must not, because its row of X'X would reveal
/// those rows' sums in all other columns.
/// </summary>
/// <param name="Open">Categories with at least m rows, in order.</param>
/// <param name="Others">Rare categories that reach m rows together and share one coefficient.</param>
/// <param name="Barred">Rare categories that do not reach m rows together. Their rows are excluded.</param>
internal sealed record RegressionLevels(ImmutableArray<int> Open, ImmutableArray<int> Others, ImmutableArray<int> Barred)
{
    /// <param name="noised">The noisy row count of each category.</param>
    /// <param name="any">0 for each category that is empty at all parties.</param>
    /// <param name="least">The minimum row count m.</param>
    /// <param name="mayBar">
    /// Whether rows may still be excluded. Otherwise frequent categories are merged into the rare ones until these reach m rows, and a
    /// column left with one category is dropped.
    /// </param>
    public static RegressionLevels Of(ReadOnlySpan<long> noised, ReadOnlySpan<long> any, SmallestCount least, bool mayBar)
    {
        var open = new List<int>();
        var others = new List<int>();
        long rows = 0;
        for (int level = 0; level < noised.Length; level++)
        {
            if (least.IsReachedBy(noised[level]))
            {
                open.Add(level);
            }
            else if (any[level] != 0)
            {
                others.Add(level);
                rows += noised[level];
            }
        }

        if (mayBar && open.Count > 1 && others.Count > 0 && !least.IsReachedBy(rows, others.Count))
        {
            return new RegressionLevels([.. open], [], [.. others]);
        }

        while (others.Count > 0 && open.Count > 0 && !least.IsReachedBy(rows, others.Count))
        {
            int rarest = open[0];
            foreach (int level in open)
            {
                rarest = noised[level] < noised[rarest] ? level : rarest;
            }

            open.Remove(rarest);
            others.Add(rarest);
            rows += noised[rarest];
        }

        return new RegressionLevels([.. open], [.. others.Order()], []);
    }
}
