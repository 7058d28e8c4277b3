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

        // A constant column has only that rounding in its squares. It cannot be standardised, and counts as zeros.
        bool Varies(int i) => products[i, i] > 2 * sums[i] * sums[i] / rows;
        double Correlation(int i, int j) => Varies(i) && Varies(j) ? products[i, j] / Math.Sqrt(products[i, i] * products[j, j]) : 0;
        double[][] matrix = Array.ConvertAll(axes, i => Array.ConvertAll(axes, j => Correlation(i, j)));
        double[][] vectors = Array.ConvertAll(axes, i => Array.ConvertAll(axes, j => i == j ? 1.0 : 0.0));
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

        return [.. axes.Select(i => new Component(matrix[i][i], Oriented(vectors[i]))).OrderByDescending(found => found.Variance)];
    }

    /// <summary>Rotates the axes p and q so that the matrix has a zero at (p, q).</summary>
    private static void Annihilate(double[][] matrix, double[][] vectors, int p, int q)
    {
        var (sin, cos) = Math.SinCos(0.5 * Math.Atan(2 * matrix[p][q] / (matrix[q][q] - matrix[p][p])));
        void Rotate(ref double a, ref double b) => (a, b) = ((cos * a) - (sin * b), (sin * a) + (cos * b));
        for (int k = 0; k < matrix.Length; k++)
        {
            Rotate(ref matrix[p][k], ref matrix[q][k]);
            Rotate(ref vectors[p][k], ref vectors[q][k]);
        }

        foreach (double[] row in matrix)
        {
            Rotate(ref row[p], ref row[q]);
        }
    }

    private static double[] Oriented(double[] vector)
    {
        int sign = Math.Sign(vector.MaxBy(Math.Abs));
        return Array.ConvertAll(vector, loading => sign * loading);
    }
}
