using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>A site's rows in a generalised linear model.</summary>
/// <param name="Family">The distribution family.</param>
/// <param name="Outcome">One value per row.</param>
/// <param name="Columns">The design matrix: each column's value by row.</param>
/// <param name="Weights">The case weights; null for ones.</param>
/// <param name="Offsets">The sum of the offsets; null for zeros.</param>
internal sealed record GlmRows(
    RegressionFamily Family,
    double[] Outcome,
    DesignColumn[] Columns,
    double[]? Weights = null,
    double[]? Offsets = null
)
{
    /// <summary>The link; null for the family's canonical one.</summary>
    public NoncanonicalLink? Link { get; init; }

    /// <summary>Each row's cluster, whose scores are added before their outer product; null if rows are independent.</summary>
    public double[]? Clusters { get; init; }

    /// <summary>The rows by person; null if each row is a different person.</summary>
    public required PersonRows? Persons { get; init; }

    private bool IsThreadSafe => Array.TrueForAll(Columns, column => column.IsThreadSafe);

    /// <summary>The linear predictor with the offsets.</summary>
    public double[] PredictorAt(double[] coefficients)
    {
        double[] predictor = new double[Outcome.Length];
        Offsets?.CopyTo(predictor, 0);
        RowSegments.ForEach(Outcome.Length, IsThreadSafe, (first, count) =>
        {
            Span<double> block = stackalloc double[RowMatrix.Block];
            for (int row = first; row < first + count; row += block.Length)
            {
                var values = block[..Math.Min(block.Length, first + count - row)];
                for (int i = 0; i < Columns.Length; i++)
                {
                    Columns[i].CopyTo(row, values);
                    LikelihoodSums.AddTo(predictor.AsSpan(row), coefficients[i], values);
                }
            }
        });
        return predictor;
    }

    /// <exception cref="NoAnswerException">A Poisson outcome is negative.</exception>
    public static void RequireValid(RegressionFamily family, string name, double[] outcome)
    {
        if (family == RegressionFamily.Poisson && Array.Exists(outcome, count => count < 0))
        {
            throw new NoAnswerException($"'{name}' has negative values, and Poisson regression needs counts; choose another family");
        }
    }

    /// <summary>The site's sums at some coefficients.</summary>
    public LikelihoodSums SumsAt(double[] coefficients, CancellationToken cancellation, bool ofResiduals = false)
    {
        if (ofResiduals && Clusters is not null)
        {
            return ClusterProducts(coefficients, Clusters, cancellation);
        }

        double[]? rowWeights = Persons is null ? null : new double[Outcome.Length];
        var parts = RowSegments.Select(Outcome.Length, IsThreadSafe, (first, count) =>
        {
            cancellation.ThrowIfCancellationRequested();
            return SegmentSums(first, count, coefficients, ofResiduals, rowWeights);
        });

        var sums = new LikelihoodSums(Columns.Length);
        double total = 0;
        double largest = 0;
        foreach (var part in parts)
        {
            LikelihoodSums.AddTo(sums.Values, 1, part.Values);
            total += part.Weights.Total;
            largest = Math.Max(largest, part.Weights.Largest);
        }

        sums.Weights = rowWeights is null ? new RowWeights(Outcome.Length, largest, total) : RowWeights.Of(rowWeights, Persons);
        return sums;
    }

    /// <summary>The sums of some rows, whose weights count as those of different persons. Each is also stored, given an array.</summary>
    private LikelihoodSums SegmentSums(int first, int count, double[] coefficients, bool ofResiduals, double[]? rowWeights)
    {
        var products = new BlockProducts(Columns, count);
        var fits = new BlockFit(Family, products.Length, Link);
        Span<double> block = stackalloc double[products.Length];
        double deviance = 0;
        double total = 0;
        double largest = 0;
        for (int row = first; row < first + count; row += products.Length)
        {
            int length = Math.Min(products.Length, first + count - row);
            var predictor = block[..length];
            predictor.Clear();
            products.Load(row, length);
            products.AddPredictor(coefficients, predictor);
            if (Offsets is not null)
            {
                LikelihoodSums.AddTo(predictor, 1, Offsets.AsSpan(row, length));
            }

            fits.Compute(Outcome.AsSpan(row, length), predictor, Weights is null ? [] : Weights.AsSpan(row, length));
            var weights = fits.Weights;
            if (ofResiduals)
            {
                ColumnMath.Multiply(fits.Residuals, fits.Residuals, weights);
            }

            products.Add(weights, fits.Residuals);
            deviance += ColumnMath.Sum(fits.Deviances);
            total += ColumnMath.Sum(weights);
            largest = Math.Max(largest, ColumnMath.Max(weights));
            if (rowWeights is not null)
            {
                weights.CopyTo(rowWeights.AsSpan(row));
            }
        }

        var sums = products.ToSums();
        sums.Deviance = deviance;
        sums.Weights = new RowWeights(count, largest, total);
        return sums;
    }

    private LikelihoodSums ClusterProducts(double[] coefficients, double[] clusterOf, CancellationToken cancellation)
    {
        var clusters = new ClusterScores(clusterOf, Persons);
        double[] predictor = PredictorAt(coefficients);
        double[] x = new double[Columns.Length];
        for (int row = 0; row < Outcome.Length; row++)
        {
            cancellation.ThrowIfCancellationRequested();
            for (int i = 0; i < x.Length; i++)
            {
                x[i] = Columns[i][row];
            }

            var fit = Link?.FitOf(Outcome[row], predictor[row]) ?? RowFit.Of(Family, Outcome[row], predictor[row]);
            clusters.Add(row, (Weights?[row] ?? 1) * fit.Residual, x);
        }

        return clusters.Products(x.Length);
    }
}
