using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The projection onto some columns of a matrix. A row's value follows from the sums of these columns times the values exactly when the
/// row's leverage, its diagonal entry of the projection, is 1.
/// </summary>
internal sealed class Projection
{
    /// <summary>The leverage from which a row counts as isolated.</summary>
    public const double MaxLeverage = 0.9;

    /// <summary>
    /// The leverage from which a row's value follows almost exactly. An outlier needs thirty times the spread of all others.
    /// </summary>
    public const double Exact = 0.999;

    /// <summary>
    /// A column whose squared residual on the preceding ones is below this share of its squares adds nothing but rounding.
    /// </summary>
    private const double MinPivot = 1e-11;

    /// <summary>The independent columns, each with its row of the Cholesky factor.</summary>
    private readonly List<(int Column, double[] Lower)> _basis = [];

    /// <param name="gram">The cross products of all columns.</param>
    /// <param name="columns">The columns to project onto; null for all.</param>
    public Projection(double[][] gram, IEnumerable<int>? columns = null)
    {
        foreach (int column in columns ?? Enumerable.Range(0, gram.Length))
        {
            Add(gram, column);
        }
    }

    /// <summary>Adds a column, unless the row would then be isolated.</summary>
    public bool TryAdd(double[][] gram, int column, double[] row)
    {
        int rank = _basis.Count;
        Add(gram, column);
        if (!Isolates(row))
        {
            return true;
        }

        _basis.RemoveRange(rank, _basis.Count - rank);
        return false;
    }

    /// <summary>Whether a row, given by its values in all columns, is isolated.</summary>
    public bool Isolates(double[] row, double limit = MaxLeverage) => Coordinates(row).Sum(x => x * x) >= limit;

    /// <summary>The combination of the columns that has these coordinates in an orthonormal basis.</summary>
    public double[] Direction(double[] coordinates, int width)
    {
        double[] weights = new double[width];
        for (int i = _basis.Count - 1; i >= 0; i--)
        {
            var (column, lower) = _basis[i];
            weights[column] = coordinates[i] / lower[i];
            LikelihoodSums.AddTo(coordinates, -weights[column], lower.AsSpan(0, i));
        }

        return weights;
    }

    private void Add(double[][] gram, int column)
    {
        double[] lower = Coordinates(gram[column]);
        double pivot = gram[column][column] - lower.Sum(x => x * x);
        if (pivot > MinPivot * gram[column][column])
        {
            _basis.Add((column, [.. lower, Math.Sqrt(pivot)]));
        }
    }

    private double[] Coordinates(double[] row)
    {
        double[] x = new double[_basis.Count];
        for (int i = 0; i < x.Length; i++)
        {
            var (column, lower) = _basis[i];
            double rest = row[column];
            for (int j = 0; j < i; j++)
            {
                rest -= lower[j] * x[j];
            }

            x[i] = rest / lower[i];
        }

        return x;
    }
}
