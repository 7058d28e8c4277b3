namespace DemoFl.Analytics.Tests.Regression;

/// <summary>The oracle: a textbook generalised linear model on the pooled rows.</summary>
internal static class PooledFit
{
    /// <summary>Coefficients, their standard errors and the deviance.</summary>
    /// <param name="family">The distribution family.</param>
    /// <param name="x">Rows, each with a 1 for the intercept.</param>
    /// <param name="y">Targets.</param>
    public static (double[] Values, double[] Errors, double Deviance) Of(RegressionFamily family, double[][] x, double[] y)
    {
        int width = x[0].Length;
        double[] values = new double[width];
        double[,] inverse = new double[width, width];
        for (int round = 0; round < 40; round++)
        {
            // Working responses from the present predictions; in the first round from the targets themselves.
            double[,] normal = new double[width, width];
            double[] right = new double[width];
            for (int i = 0; i < y.Length; i++)
            {
                double effects = x[i].Zip(values, (a, b) => a * b).Sum();
                double mean = round == 0 ? StartOf(family, y[i]) : MeanOf(family, effects);
                double weight = family switch
                {
                    RegressionFamily.Binomial => mean * (1 - mean),
                    RegressionFamily.Poisson => mean,
                    _ => 1,
                };
                double response = (round == 0 ? RowFit.EffectsOf(family, mean) : effects) + ((y[i] - mean) / weight);
                for (int a = 0; a < width; a++)
                {
                    right[a] += weight * x[i][a] * response;
                    for (int b = 0; b < width; b++)
                    {
                        normal[a, b] += weight * x[i][a] * x[i][b];
                    }
                }
            }

            inverse = Inverse(normal);
            values = [.. Enumerable.Range(0, width).Select(a => Enumerable.Range(0, width).Sum(b => inverse[a, b] * right[b]))];
        }

        double deviance = x.Zip(y, (row, target) => DevianceOf(family, target, MeanOf(family, row.Zip(values, (a, b) => a * b).Sum())))
            .Sum();
        double dispersion = family == RegressionFamily.Gaussian ? deviance / (y.Length - width) : 1;
        return (values, [.. Enumerable.Range(0, width).Select(a => Math.Sqrt(dispersion * inverse[a, a]))], deviance);
    }

    private static double StartOf(RegressionFamily family, double y) =>
        family switch
        {
            RegressionFamily.Binomial => (y + 0.5) / 2,
            RegressionFamily.Poisson => y + 0.1,
            _ => y,
        };

    private static double MeanOf(RegressionFamily family, double effects) =>
        family switch
        {
            RegressionFamily.Binomial => 1 / (1 + Math.Exp(-effects)),
            RegressionFamily.Poisson => Math.Exp(effects),
            _ => effects,
        };

    private static double DevianceOf(RegressionFamily family, double y, double mean) =>
        family switch
        {
            RegressionFamily.Binomial => -2 * Math.Log(y > 0 ? mean : 1 - mean),
            RegressionFamily.Poisson => 2 * ((y > 0 ? y * Math.Log(y / mean) : 0) - y + mean),
            _ => (y - mean) * (y - mean),
        };

    /// <summary>Gauss-Jordan elimination with partial pivoting.</summary>
    private static double[,] Inverse(double[,] matrix)
    {
        int n = matrix.GetLength(0);
        double[][] rows =
        [
            .. Enumerable
                .Range(0, n)
                .Select(i => Enumerable.Range(0, 2 * n).Select(j => j < n ? matrix[i, j] : Identity(i, j - n)).ToArray()),
        ];
        for (int column = 0; column < n; column++)
        {
            int pivot = Enumerable.Range(column, n - column).MaxBy(i => Math.Abs(rows[i][column]));
            (rows[column], rows[pivot]) = (rows[pivot], rows[column]);
            rows[column] = [.. rows[column].Select(v => v / rows[column][column])];
            for (int i = 0; i < n; i++)
            {
                rows[i] = i == column ? rows[i] : [.. rows[i].Zip(rows[column], (a, b) => a - (rows[i][column] * b))];
            }
        }

        double[,] inverse = new double[n, n];
        for (int i = 0; i < n; i++)
        {
            for (int j = 0; j < n; j++)
            {
                inverse[i, j] = rows[i][n + j];
            }
        }

        return inverse;
    }

    private static double Identity(int row, int column) => row == column ? 1 : 0;
}
