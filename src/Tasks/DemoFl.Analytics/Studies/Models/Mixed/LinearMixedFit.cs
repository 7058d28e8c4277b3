namespace DemoFl.Analytics.Studies;

/// <summary>A model with a random intercept.</summary>
/// <param name="Coefficients">The fixed effects, in the fit's basis.</param>
/// <param name="Covariance">Their covariance.</param>
/// <param name="GroupSd">The standard deviation of the intercepts.</param>
/// <param name="ResidualSd">That of the rows in a linear model; otherwise null.</param>
/// <param name="Deviance">Minus twice the log-likelihood, restricted in a linear model, up to the family's constant.</param>
internal sealed record MixedEstimate(double[] Coefficients, double[][] Covariance, double GroupSd, double? ResidualSd, double Deviance);

/// <summary>
/// A linear model with a random intercept, by restricted maximum likelihood (Patterson and Thompson, Biometrika 58, 1971). For a given
/// ratio of the two variances, everything is a sum over groups. The ratio is the root of the criterion's derivative.
/// </summary>
/// <param name="study">The question.</param>
/// <param name="start">The least-squares coefficients. Their residuals stand in for the outcome, which avoids cancellation.</param>
/// <param name="rowsOf">A site's rows and their groups.</param>
internal sealed class LinearMixedFit(Study study, double[] start, Func<StudyRows, (GlmRows Model, RowGroups Groups)> rowsOf)
{
    private const int MaxSteps = 40;

    /// <summary>Of the ratio's logarithm.</summary>
    private const double Tolerance = 1e-8;

    /// <exception cref="StudyRefusal">The two variances cannot be told apart.</exception>
    public async Task<MixedEstimate> RunAsync()
    {
        var (slope, estimate) = await AtAsync(ratio: 0);
        if (slope >= 0)
        {
            return estimate;
        }

        // Powers of ten bracket the root, and the Illinois method narrows it.
        (double At, double Slope)? below = null;
        (double At, double Slope)? above = null;
        double at = 0;
        int side = 0;
        for (int step = 0; step < MaxSteps; step++)
        {
            (slope, estimate) = await AtAsync(Math.Exp(at));
            slope *= Math.Exp(at);
            double kept = Math.Sign(slope) == side ? 0.5 : 1;
            side = slope < 0 ? -1 : 1;
            below = side < 0 ? (at, slope) : Scaled(below, kept);
            above = side > 0 ? (at, slope) : Scaled(above, kept);
            double next = (below, above) is ({ } a, { } b) ? SecantRoot(a, b) : at - (side * Math.Log(10));
            if (Math.Abs(next - at) < Tolerance || next < -25)
            {
                return estimate;
            }

            at =
                next < 25
                    ? next
                    : throw new StudyRefusal("the outcome does not vary within groups; use one row for each, without a random intercept");
        }

        throw new StudyRefusal($"the random intercept's variance did not converge in {MaxSteps} rounds");

        static (double, double)? Scaled((double At, double Slope)? end, double factor) =>
            end is { } known ? (known.At, known.Slope * factor) : null;
    }

    private static double SecantRoot((double At, double Slope) a, (double At, double Slope) b) =>
        a.At - (a.Slope * (b.At - a.At) / (b.Slope - a.Slope));

    private async Task<(double Slope, MixedEstimate Estimate)> AtAsync(double ratio)
    {
        int width = start.Length;
        int length = LikelihoodSums.LengthOf(start.Length);
        double[] sums = await study.Sums.SumAsync((2 * length) + 2, rows => SumsOf(rows, ratio));
        var products = new LikelihoodSums(width, sums[..length]);
        var change = new LikelihoodSums(width, sums[length..^2]);
        var factor = new CholeskyFactor(products.Information);
        if (factor.Dependent is not [])
        {
            throw new StudyRefusal("the outcome hardly varies within groups; use one row for each, without a random intercept");
        }

        double[] shift = factor.Solve([.. products.Score]);
        double[][] inverse = factor.Inverse();
        long freedom = study.Counts.Rows - width;
        double squares = products.Deviance - Dot(shift, [.. products.Score]);
        double[][] changes = change.Information;
        double linearTerm = 2 * Dot(shift, [.. change.Score]);
        double quadraticTerm = Dot(shift, Array.ConvertAll(changes, row => Dot(row, shift)));
        double squaresSlope = change.Deviance - linearTerm + quadraticTerm;
        double slope = sums[^1] + inverse.Zip(changes, Dot).Sum() + (freedom * squaresSlope / squares);
        double variance = squares / freedom;
        double criterion = sums[^2] + factor.LogDeterminant + (freedom * (1 + Math.Log(2 * Math.PI * variance)));
        double[][] covariance = Array.ConvertAll(inverse, row => Array.ConvertAll(row, value => variance * value));
        double[] coefficients = [.. start.Zip(shift, (a, b) => a + b)];
        double groupSd = Math.Sqrt(ratio * variance);
        return (slope, new MixedEstimate(coefficients, covariance, groupSd, Math.Sqrt(variance), criterion));
    }

    private static double Dot(double[] a, double[] b) => a.Zip(b, (x, y) => x * y).Sum();

    /// <summary>
    /// The cross products of residuals and columns under the inverse covariance, their derivatives, and the same of its log-determinant.
    /// </summary>
    private double[] SumsOf(StudyRows rows, double ratio)
    {
        var (model, groups) = rowsOf(rows);
        int width = start.Length;
        var products = model.SumsAt(start, rows.Cancellation);
        var change = new LikelihoodSums(width);
        double[] predictor = model.PredictorAt(start);
        var total = new double[width];
        double determinant = 0;
        double determinantSlope = 0;
        foreach (int[] group in groups.Rows)
        {
            double size = 0;
            double residual = 0;
            Array.Clear(total);
            foreach (int row in group)
            {
                double weight = model.Weights![row];
                size += weight;
                residual += weight * (model.Outcome[row] - predictor[row]);
                for (int i = 0; i < width; i++)
                {
                    total[i] += weight * model.Columns[i][row];
                }
            }

            double inflation = 1 + (size * ratio);
            Add(products, -ratio / inflation, residual);
            Add(change, -1 / (inflation * inflation), residual);
            determinant += Math.Log(inflation);
            determinantSlope += size / inflation;
        }

        return [.. products.Values, .. change.Values, determinant, determinantSlope];

        void Add(LikelihoodSums sums, double factor, double residual)
        {
            sums.Deviance += factor * residual * residual;
            LikelihoodSums.AddTo(sums.Score, factor * residual, total);
            sums.AddOuter(factor, total);
        }
    }
}
