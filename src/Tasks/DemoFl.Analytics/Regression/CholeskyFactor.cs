namespace DemoFl.Analytics;

/// <summary>The Cholesky factorisation L L' of a symmetric matrix. Solves linear systems, or identifies collinear columns.</summary>
internal sealed class CholeskyFactor
{
    /// <summary>A normalised column whose squared residual on the preceding columns is below this counts as collinear.</summary>
    private const double MinPivot = 1e-10;

    /// <summary>Columns with a smaller coefficient in a linear dependency are not reported.</summary>
    private const double MinCoefficient = 1e-4;

    /// <summary>The rows of L, for the matrix scaled to a unit diagonal.</summary>
    private readonly double[][] _lower;

    private readonly double[] _norms;

    /// <param name="matrix">The matrix by rows. Only the lower triangle and the diagonal are read.</param>
    public CholeskyFactor(double[][] matrix)
    {
        _lower = new double[matrix.Length][];
        _norms = [.. matrix.Select((row, i) => Math.Sqrt(row[i]))];
        for (int i = 0; i < matrix.Length && Dependent.Length == 0; i++)
        {
            double[] row = new double[i + 1];
            _lower[i] = row;
            for (int j = 0; j < i; j++)
            {
                double scaled = matrix[i][j] / (_norms[i] * _norms[j]);
                row[j] = (scaled - Dot(row, _lower[j], j)) / _lower[j][j];
            }

            double pivot = 1 - Dot(row, row, i);
            row[i] = Math.Sqrt(pivot);
            if (!(_norms[i] > 0 && pivot > MinPivot))
            {
                Dependent = [.. _norms[i] > 0 ? DependenciesOf(row, i) : [], i];
            }
        }
    }

    /// <summary>The columns of a linear dependency, with the dependent one last; empty at full rank.</summary>
    public int[] Dependent { get; } = [];

    public double LogDeterminant => 2 * _norms.Select((norm, i) => Math.Log(norm * _lower[i][i])).Sum();

    /// <summary>Solves A x = b.</summary>
    public double[] Solve(double[] right)
    {
        double[] x = new double[right.Length];
        for (int i = 0; i < x.Length; i++)
        {
            x[i] = ((right[i] / _norms[i]) - Dot(_lower[i], x, i)) / _lower[i][i];
        }

        SolveUpper(x, x.Length);
        for (int i = 0; i < x.Length; i++)
        {
            x[i] /= _norms[i];
        }

        return x;
    }

    /// <summary>The inverse matrix, by rows.</summary>
    public double[][] Inverse()
    {
        double[][] inverse = new double[_norms.Length][];
        for (int i = 0; i < inverse.Length; i++)
        {
            double[] unit = new double[inverse.Length];
            unit[i] = 1;
            inverse[i] = Solve(unit);
        }

        return inverse;
    }

    /// <summary>The preceding columns of which this one is a linear combination.</summary>
    private IEnumerable<int> DependenciesOf(double[] row, int column)
    {
        double[] coefficients = row[..column];
        SolveUpper(coefficients, column);
        return Enumerable.Range(0, column).Where(i => Math.Abs(coefficients[i]) > MinCoefficient);
    }

    private void SolveUpper(double[] x, int length)
    {
        for (int i = length - 1; i >= 0; i--)
        {
            for (int j = i + 1; j < length; j++)
            {
                x[i] -= _lower[j][i] * x[j];
            }

            x[i] /= _lower[i][i];
        }
    }

    private static double Dot(double[] one, double[] other, int length)
    {
        double sum = 0;
        for (int i = 0; i < length; i++)
        {
            sum += one[i] * other[i];
        }

        return sum;
    }
}
