using DemoFl.Analytics.Studies;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The projection onto some columns of a matrix. A row's value follows from the sums of these columns times the values exactly when the
/// row's leverage, its diagonal entry of the projection, is 1. A person's leverage is the largest eigenvalue of their rows' block: at 1,
/// some weighted sum of their own values follows.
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

    private Projection(Projection earlier) => _basis.AddRange(earlier._basis);

    /// <summary>The number of independent columns.</summary>
    public int Rank => _basis.Count;

    /// <summary>The projection that also has the columns from an index on. It needs only the lower triangle of the products.</summary>
    public Projection With(double[][] gram, int first)
    {
        var wider = new Projection(this);
        for (int column = first; column < gram.Length; column++)
        {
            wider.Add(gram, column);
        }

        return wider;
    }

    /// <summary>Adds a column, unless the person with these rows would then be isolated.</summary>
    public bool TryAdd(double[][] gram, int column, double[][] rows)
    {
        int rank = _basis.Count;
        Add(gram, column);
        if (!Isolates(rows))
        {
            return true;
        }

        _basis.RemoveRange(rank, _basis.Count - rank);
        return false;
    }

    /// <summary>The leverage of a row, given by its values in all columns.</summary>
    public double LeverageOf(double[] row) => Squares(Coordinates(row));

    /// <summary>Whether the person with these rows is isolated.</summary>
    public bool Isolates(double[][] rows, double limit = MaxLeverage) => IsolatedSums(rows, limit) > 0;

    /// <summary>The number of independent sums over a person's rows that are isolated: the eigenvalues that reach the limit.</summary>
    public int IsolatedSums(double[][] rows, double limit)
    {
        double[][] coordinates = Array.ConvertAll(rows, Coordinates);
        if (!(coordinates.Sum(Squares) >= limit))
        {
            return 0;
        }

        if (rows.Length == 1)
        {
            return 1;
        }

        // Both products have the same nonzero eigenvalues.
        var matrix = CreateMatrix.DenseOfRowArrays(coordinates);
        var block = rows.Length <= _basis.Count ? matrix.TransposeAndMultiply(matrix) : matrix.TransposeThisAndMultiply(matrix);
        return block.Evd(Symmetricity.Symmetric).EigenValues.Count(value => value.Real >= limit);
    }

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

    private static double Squares(double[] values) => ColumnMath.Dot(values, values);

    private void Add(double[][] gram, int column)
    {
        double[] lower = Coordinates(gram[column]);
        double pivot = gram[column][column] - Squares(lower);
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
            x[i] = (row[column] - ColumnMath.Dot(x.AsSpan(0, i), lower)) / lower[i];
        }

        return x;
    }
}
