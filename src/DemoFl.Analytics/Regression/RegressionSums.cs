namespace DemoFl.Learning;

/// <summary>A party's sums over the rows that it uses.</summary>
internal sealed class RegressionSums(RegressionPlan plan, RegressionRows rows)
{
    /// <summary>Rows per block, chosen so that a block of X fits the cache.</summary>
    private const int BlockRows = 1_024;

    /// <summary>
    /// The maximum fraction of the total weight in one row. Maliciously chosen coefficients could otherwise concentrate the weight so that
    /// X'WX reveals that row.
    /// </summary>
    private const double MaxWeightFraction = 0.9;

    private readonly double[] _target = [.. rows.Used.Select(row => plan.Target.ValueOf(rows.Table[plan.Target.Field][row]))];

    /// <exception cref="NoAnswerException">A Poisson target is negative.</exception>
    public void RequireValidTarget()
    {
        if (plan.State.Family == RegressionFamily.Poisson && Array.Exists(_target, y => y < 0))
        {
            throw new NoAnswerException(
                $"'{plan.Target.Name}' has negative values, and Poisson regression needs counts; choose another family"
            );
        }
    }

    /// <summary>The first exact answer: row counts and moments.</summary>
    public long[] Scales()
    {
        RequireValidTarget();
        long[] answer = new long[plan.Length];
        answer[RegressionPlan.Used] = rows.Used.Length;
        answer[RegressionPlan.Unused] = plan.HasUnused ? rows.Table.Rows - rows.Complete : 0;
        foreach (var (index, column) in plan.Numbers.Index())
        {
            double[] values = rows.Table[plan.Columns[column].Term.Field];
            ColumnMoments.Write(rows.Used.Select(row => values[row]), answer.AsSpan(RegressionPlan.MomentsOf(index), ColumnMoments.Words));
        }

        var target = answer.AsSpan(RegressionPlan.MomentsOf(plan.Numbers.Length));
        ColumnMoments.Write(_target, target);
        var likelihood = default(ExactSum);
        foreach (double y in _target)
        {
            likelihood.Add(RowFit.SaturatedLogLikelihood(plan.State.Family, y));
        }

        likelihood.Write(target[ColumnMoments.Words..]);
        return answer;
    }

    /// <summary>The answer to a Newton iteration: the deviance, X'(y - μ), and the lower triangle of X'WX by rows.</summary>
    /// <exception cref="NoAnswerException">One row dominates the weights and would be exposed.</exception>
    public long[] Step(CancellationToken cancellation)
    {
        int width = plan.Width;
        var columns = new RegressionMatrix(plan, rows);
        ExactSum[] sums = new ExactSum[plan.Length / ExactSum.Words];
        double[][] x = [.. Enumerable.Range(0, width).Select(_ => new double[BlockRows])];
        double[] residuals = new double[BlockRows],
            weights = new double[BlockRows],
            deviances = new double[BlockRows],
            weighted = new double[BlockRows];
        double weight = 0,
            largest = 0;
        for (int first = 0; first < _target.Length; first += BlockRows)
        {
            cancellation.ThrowIfCancellationRequested();
            int length = Math.Min(BlockRows, _target.Length - first);
            columns.Write(first, length, x);
            for (int i = 0; i < length; i++)
            {
                double linearPredictor = 0;
                for (int column = 0; column < width; column++)
                {
                    linearPredictor += x[column][i] * plan.State.Coefficients[column];
                }

                (residuals[i], weights[i], deviances[i]) = RowFit.Of(plan.State.Family, _target[first + i], linearPredictor);
                (weight, largest) = (weight + weights[i], Math.Max(largest, weights[i]));
            }

            // The intercept's column is all ones.
            sums[0].AddProducts(deviances.AsSpan(0, length), x[0].AsSpan(0, length));
            for (int column = 0, offset = 1 + width; column < width; column++)
            {
                sums[1 + column].AddProducts(x[column].AsSpan(0, length), residuals.AsSpan(0, length));
                for (int i = 0; i < length; i++)
                {
                    weighted[i] = weights[i] * x[column][i];
                }

                for (int other = 0; other <= column; other++)
                {
                    sums[offset++].AddProducts(weighted.AsSpan(0, length), x[other].AsSpan(0, length));
                }
            }
        }

        if (_target.Length >= plan.State.Least && largest > MaxWeightFraction * weight)
        {
            throw new NoAnswerException(
                "one of its rows dominates the regression weights, and the sums would expose it; leave out columns with extreme outliers"
            );
        }

        long[] answer = new long[plan.Length];
        foreach (var (index, sum) in sums.Index())
        {
            sum.Write(answer.AsSpan(index * ExactSum.Words));
        }

        return answer;
    }
}
