namespace DemoFl.Market;

/// <summary>Bounds the largest eigenvalue of X'X/n, which limits the learning rate.</summary>
internal static class RowSize
{
    /// <summary>Number of matrix squarings. For 100 columns the bound is then at most 8 % too high.</summary>
    private const int Squarings = 6;

    /// <summary>Upper bound on the largest eigenvalue of a positive semidefinite matrix A: trace(A^k)^(1/k).</summary>
    public static double Of(double[,] matrix)
    {
        int size = matrix.GetLength(0);
        double scale = 0,
            power = 1;
        for (int i = 0; i <= Squarings; i++)
        {
            double trace = Enumerable.Range(0, size).Sum(j => matrix[j, j]);
            if (trace == 0)
            {
                return 0;
            }

            // Normalise by the trace to avoid overflow.
            scale += Math.Log(trace) / power;
            power *= 2;
            matrix = i == Squarings ? matrix : Squared(matrix, size, trace);
        }

        return Math.Exp(scale);
    }

    private static double[,] Squared(double[,] matrix, int size, double unit)
    {
        var square = new double[size, size];
        Parallel.For(0, size, i =>
        {
            for (int k = 0; k < size; k++)
            {
                double factor = matrix[i, k] / (unit * unit);
                for (int j = 0; j < size; j++)
                {
                    square[i, j] += factor * matrix[k, j];
                }
            }
        });
        return square;
    }
}
