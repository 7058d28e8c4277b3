using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The count, mean and sum of squared deviations of a variable in one group.</summary>
internal readonly record struct GroupMoments(long Count, double Mean, double Squares)
{
    public double Variance => Squares / (Count - 1);

    public double StandardDeviation => Math.Sqrt(Variance);

    public static GroupMoments Pool(GroupMoments[] groups)
    {
        long count = groups.Sum(group => group.Count);
        double mean = groups.Sum(group => group.Count * group.Mean) / count;
        return new GroupMoments(count, mean, groups.Sum(group => group.Squares + (group.Count * Math.Pow(group.Mean - mean, 2))));
    }

    /// <summary>The moments by variable and then by group. Two passes, because raw squares would lose a small variance.</summary>
    public static async Task<GroupMoments[][]> OfAsync(Study study, RowExpression[] variables, Tabulation groups)
    {
        int width = groups.Labels.Length,
            cells = variables.Length * width;
        double[] first = await study.SumAsync(2 * cells, rows => [.. Sum(rows, (_, _) => 1), .. Sum(rows, (_, x) => x)]);
        double[] means = [.. Enumerable.Range(0, cells).Select(cell => first[cells + cell] / first[cell])];
        double[] squares = await study.SumAsync(cells, rows => Sum(rows, (cell, x) => (x - means[cell]) * (x - means[cell])));
        return [.. means.Select((mean, cell) => new GroupMoments((long)first[cell], mean, squares[cell])).Chunk(width)];

        double[] Sum(StudyRows rows, Func<int, double, double> term)
        {
            var (sums, groupOf) = (new double[cells], groups.Classify(rows));
            foreach (var (index, variable) in variables.Index())
            {
                foreach (var (row, x) in rows[variable].Index())
                {
                    if (!double.IsNaN(x) && groupOf(row) is >= 0 and int group)
                    {
                        sums[(index * width) + group] += term((index * width) + group, x);
                    }
                }
            }

            return sums;
        }
    }
}
