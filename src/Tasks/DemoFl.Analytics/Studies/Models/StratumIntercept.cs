using DemoFl.Analytics.Disclosure;

namespace DemoFl.Analytics.Studies;

/// <summary>Finds the intercept that fits one stratum best, given its slopes.</summary>
/// <param name="family">The distribution family.</param>
/// <param name="outcome">The stratum's outcomes, which are not all at a bound.</param>
/// <param name="weights">Its case weights.</param>
/// <param name="predictor">Its linear predictor without an intercept.</param>
internal sealed class StratumIntercept(RegressionFamily family, double[] outcome, double[] weights, double[] predictor)
{
    private const int MaxSteps = 100;

    /// <summary>The first bracket is certain only under a canonical link. Otherwise it is wider by this.</summary>
    private const double Margin = 8;

    /// <summary>The link; null for the family's canonical one.</summary>
    public NoncanonicalLink? Link { get; init; }

    /// <summary>
    /// Newton's method on the stratum's score, which falls with the intercept. A step out of the bracket bisects it instead.
    /// The result is NaN if the maximum lies at the link's bound.
    /// </summary>
    public double Solve()
    {
        double link = RowFit.EffectsOf(family, ColumnMath.Dot(weights, outcome) / ColumnMath.Sum(weights));
        double low = link - ColumnMath.Max(predictor);
        double high = link - predictor.Min();
        double intercept = link - (ColumnMath.Sum(predictor) / predictor.Length);
        if (Link is not null)
        {
            intercept = low;
            high = Math.Min(high + Margin, Link.MaxPredictor - ColumnMath.Max(predictor));
            low -= Margin;
        }

        for (int step = 0; step < MaxSteps; step++)
        {
            var (score, information) = SumsAt(intercept);
            double next = intercept + (score / information);
            if (family == RegressionFamily.Gaussian || Math.Abs(next - intercept) < 1e-9)
            {
                return next;
            }

            (low, high) = score > 0 ? (intercept, high) : (low, intercept);
            intercept = next > low && next < high && Math.Abs(next - intercept) < 0.9 ? next : (low + high) / 2;
        }

        return Link is null ? intercept : double.NaN;
    }

    /// <summary>Writes each row's weight in the information, at its index among the site's rows.</summary>
    public void WriteVariances(double intercept, int[] indices, double[] variances) =>
        RowSegments.ForEach(outcome.Length, isParallel: true, (first, count) => ForEachBlock(first, count, intercept, (row, fits) =>
            {
                var own = fits.Weights;
                for (int i = 0; i < own.Length; i++)
                {
                    variances[indices[row + i]] = own[i];
                }
            }));

    private (double Score, double Information) SumsAt(double intercept)
    {
        var parts = RowSegments.Select(outcome.Length, isParallel: true, (first, count) =>
        {
            double score = 0;
            double information = 0;
            ForEachBlock(first, count, intercept, (_, fits) =>
            {
                score += ColumnMath.Sum(fits.Residuals);
                information += ColumnMath.Sum(fits.Weights);
            });
            return (Score: score, Information: information);
        });
        return (parts.Sum(part => part.Score), parts.Sum(part => part.Information));
    }

    private void ForEachBlock(int first, int count, double intercept, Action<int, BlockFit> take)
    {
        Span<double> effects = stackalloc double[Math.Min(count, RowMatrix.Block)];
        var fits = new BlockFit(family, effects.Length, Link);
        for (int row = first; row < first + count; row += effects.Length)
        {
            int length = Math.Min(effects.Length, first + count - row);
            ColumnMath.Subtract(predictor.AsSpan(row, length), -intercept, effects);
            fits.Compute(outcome.AsSpan(row, length), effects[..length], weights.AsSpan(row, length));
            take(row, fits);
        }
    }
}
