namespace DemoFl.Learning;

/// <summary>
/// Public standardisation constants, which keep X'WX well conditioned in any units. Results do not depend on them, because coefficients are
/// converted back to the original units.
/// </summary>
internal sealed class RegressionScales
{
    /// <summary>A standard deviation below this fraction of the mean is the rounding error of a constant column.</summary>
    private const double MinRelativeStdDev = 1e-12;

    public RegressionScales(RegressionPlan plan)
    {
        long[] sums = plan.State.Scales;
        (Rows, Centers, Factors) = (
            sums[RegressionPlan.Used],
            new double[plan.Columns.Length],
            [.. Enumerable.Repeat(1.0, plan.Columns.Length)]
        );
        foreach (var (index, column) in plan.Numbers.Index())
        {
            var (_, mean, stdDev) = ColumnMoments.Read(sums.AsSpan(RegressionPlan.MomentsOf(index)));
            (Centers[column], Factors[column]) = (mean, stdDev > MinRelativeStdDev * Math.Abs(mean) ? 1 / stdDev : 0);
        }

        int target = RegressionPlan.MomentsOf(plan.Numbers.Length);
        TargetMean = ColumnMoments.Read(sums.AsSpan(target)).Mean;
        SaturatedLogLikelihood = ExactSum.Ratio(ExactSum.Read(sums.AsSpan(target + ColumnMoments.Words)), ExactSum.Whole(1));
    }

    /// <summary>The number of rows n.</summary>
    public long Rows { get; }

    /// <summary>The value subtracted from each column.</summary>
    public double[] Centers { get; }

    /// <summary>The multiplier of each centred column; 0 for a constant column.</summary>
    public double[] Factors { get; }

    /// <summary>The pooled mean of the target.</summary>
    public double TargetMean { get; }

    /// <summary>The log-likelihood of the saturated model.</summary>
    public double SaturatedLogLikelihood { get; }
}
