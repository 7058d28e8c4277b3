namespace Quantiles;

/// <summary>A principal component of standardised columns. Its largest loading is positive.</summary>
internal sealed record Component(double Variance, double[] Loadings)
{
    private const int Sweeps = 30;

    /// <summary>The eigenvectors of the correlation matrix, by Jacobi's rotations, with the largest variance first.</summary>
    /// <param name="products">The cross-products of the centred columns.</param>
    /// <param name="sums">The sums of those columns, which differ from zero by the rounding of their means.</param>
    /// <param name="rows">The number of rows.</param>
    public static Component[] Of(double[,] products, double[] sums, long rows)
    {
        int[] axes = [.. Enumerable.Range(0, sums.Length)];
        double[][] matrix = Correlations(products, sums, rows);
        double[][] vectors = Array.ConvertAll(axes, axis => UnitVector(axis, axes.Length));
        for (int sweep = 0; sweep < Sweeps; sweep++)
        {
            foreach (int p in axes)
            {
                foreach (int q in axes[(p + 1)..].Where(q => matrix[p][q] != 0))
                {
                    Annihilate(matrix, vectors, p, q);
                }
            }
        }

        var components = axes.Select(i => new Component(matrix[i][i], Oriented(vectors[i])));
        return [.. components.OrderByDescending(component => component.Variance)];
    }

    private static double[][] Correlations(double[,] products, double[] sums, long rows)
    {
        var matrix = new double[sums.Length][];
        for (int i = 0; i < sums.Length; i++)
        {
            matrix[i] = new double[sums.Length];
            for (int j = 0; j < sums.Length; j++)
            {
                if (Varies(i) && Varies(j))
                {
                    double scale = Math.Sqrt(products[i, i] * products[j, j]);
                    matrix[i][j] = products[i, j] / scale;
                }
            }
        }

        return matrix;

        // A constant column has only the rounding of its mean in its squares. It cannot be standardised, and counts as zeros.
        bool Varies(int i) => products[i, i] > 2 * sums[i] * sums[i] / rows;
    }

    private static double[] UnitVector(int axis, int length)
    {
        var vector = new double[length];
        vector[axis] = 1;
        return vector;
    }

    /// <summary>Rotates the axes p and q so that the matrix has a zero at (p, q).</summary>
    private static void Annihilate(double[][] matrix, double[][] vectors, int p, int q)
    {
        double gap = matrix[q][q] - matrix[p][p];
        double angle = 0.5 * Math.Atan(2 * matrix[p][q] / gap);
        var (sin, cos) = Math.SinCos(angle);
        for (int k = 0; k < matrix.Length; k++)
        {
            Rotate(ref matrix[p][k], ref matrix[q][k]);
            Rotate(ref vectors[p][k], ref vectors[q][k]);
        }

        foreach (double[] row in matrix)
        {
            Rotate(ref row[p], ref row[q]);
        }

        void Rotate(ref double a, ref double b)
        {
            double rotatedA = (cos * a) - (sin * b);
            b = (sin * a) + (cos * b);
            a = rotatedA;
        }
    }

    private static double[] Oriented(double[] vector)
    {
        int sign = Math.Sign(vector.MaxBy(Math.Abs));
        return Array.ConvertAll(vector, loading => sign * loading);
    }
}
