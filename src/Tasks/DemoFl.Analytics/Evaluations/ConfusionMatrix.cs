using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The pooled examples by true and predicted class, as far as they are stored and shown.</summary>
/// <param name="Least">The lower bound of each cell, by true class.</param>
/// <param name="Slack">The distance to each upper bound; 0 if the counts are exact.</param>
internal sealed record ConfusionMatrix(long[][] Least, int Slack)
{
    /// <summary>
    /// Keeps the counts if each is 0 or at least m. Otherwise all become ranges, since the classes' totals would give a single hidden cell.
    /// </summary>
    /// <param name="rows">The exact counts.</param>
    /// <param name="minRows">The minimum count m.</param>
    /// <param name="groups">The groups of a curve of two classes, or null.</param>
    public static ConfusionMatrix Of(long[][] rows, int minRows, RiskGroups? groups)
    {
        bool hasSmallCell = rows.SelectMany(row => row).Any(IsSmall);

        // Each class's examples between the threshold and a group's edge are a cell too, by subtraction.
        long others = rows[0][0];
        long events = rows[1][0];
        foreach (var group in groups?.Totals ?? [])
        {
            others -= (long)(group.Rows - group.Observed);
            events -= (long)group.Observed;
            hasSmallCell |= IsSmall(Math.Abs(others)) || IsSmall(Math.Abs(events));
        }

        return hasSmallCell ? new(Array.ConvertAll(rows, Coarse), minRows - 1) : new(rows, 0);

        bool IsSmall(long count) => count > 0 && count < minRows;

        // The largest cell's range follows from the rest of its row, so that the row's total narrows neither.
        long[] Coarse(long[] row)
        {
            long[] least = Array.ConvertAll(row, count => count - (count % minRows));
            long largest = row.Max();
            long rest = row.Sum() - largest;
            least[Array.IndexOf(row, largest)] = Math.Max(0, largest + (rest % minRows) - (minRows - 1));
            return least;
        }
    }
}
