using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The count, mean and sum of squared deviations of a variable in one group.</summary>
internal readonly record struct GroupMoments(long Count, double Mean, double Squares)
{
    public double Variance => Squares / (Count - 1);

    public double StandardDeviation => Math.Sqrt(Variance);

    public static GroupMoments Pool(GroupMoments[] groups)
    {
        groups = Array.FindAll(groups, group => group.Count > 0);
        long count = groups.Sum(group => group.Count);
        double mean = groups.Sum(group => group.Count * group.Mean) / count;
        double squares = groups.Sum(SquaresAboutPooledMean);
        return new GroupMoments(count, mean, squares);

        double SquaresAboutPooledMean(GroupMoments group) => group.Squares + (group.Count * Math.Pow(group.Mean - mean, 2));
    }

    /// <summary>The moments by variable and then by group. Two passes, because raw squares would lose a small variance.</summary>
    /// <param name="pooled">The source of sums.</param>
    /// <param name="variables">The numbers.</param>
    /// <param name="groups">The cells.</param>
    /// <param name="weight">Sampling weights, which are scaled to a mean of 1 in each cell; null for none.</param>
    public static async Task<GroupMoments[][]> OfAsync(
        PooledSums pooled,
        RowExpression[] variables,
        Tabulation groups,
        RowExpression? weight = null
    )
    {
        int width = groups.Labels.Length;
        int cells = variables.Length * width;
        double[] firstPass = await pooled.SumAsync(2 * cells, WeightsAndTotals);
        double[] cellWeights = firstPass[..cells];
        double[] totals = firstPass[cells..];
        double[] means = [.. totals.Select((total, cell) => total / cellWeights[cell])];
        double[] counts = cellWeights;
        if (weight is not null)
        {
            counts = await pooled.SumAsync(cells, rows => Count(rows, by: null));
        }

        double[] squares = await pooled.SumAsync(cells, rows => Sum(rows, weight, SquaredDeviation));
        var moments = new GroupMoments[cells];
        for (int cell = 0; cell < cells; cell++)
        {
            double weightScale = counts[cell] / cellWeights[cell];
            moments[cell] = new GroupMoments((long)counts[cell], means[cell], squares[cell] * weightScale);
        }

        return [.. moments.Chunk(width)];

        double[] WeightsAndTotals(StudyRows rows) => [.. Count(rows, weight), .. Sum(rows, weight, (_, x) => x)];

        double[] Count(StudyRows rows, RowExpression? by) => Sum(rows, by, (_, _) => 1);

        double SquaredDeviation(int cell, double x) => (x - means[cell]) * (x - means[cell]);

        double[] Sum(StudyRows rows, RowExpression? by, Func<int, double, double> term)
        {
            var sums = new double[cells];
            int[] groupOf = [.. Enumerable.Range(0, rows.Count).Select(groups.Classify(rows))];
            double[] weights = rows[by ?? RowExpression.One];
            foreach (var (index, variable) in variables.Index())
            {
                double[] values = rows[variable];
                for (int row = 0; row < values.Length; row++)
                {
                    if (!double.IsNaN(values[row]) && groupOf[row] is >= 0 and int group)
                    {
                        sums[(index * width) + group] += weights[row] * term((index * width) + group, values[row]);
                    }
                }
            }

            return sums;
        }
    }
}
