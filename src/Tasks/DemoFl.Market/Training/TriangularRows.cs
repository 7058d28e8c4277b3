namespace DemoFl.Market;

/// <summary>
/// Replaces a validator's rows [X y] by the triangular factor R of their QR decomposition. For any weights, R has the same sum of squared
/// residuals. It has only one row per column, and holds the same information as X'X, X'y and y'y.
/// </summary>
internal static class TriangularRows
{
    /// <summary>Makes R unique for collinear columns, where rounding errors would otherwise select combinations of rows.</summary>
    private const double Ridge = 1e-6;

    /// <summary>Rows whose sum of squared residuals is the given share of the original rows' mean squared error.</summary>
    public static PreparedRows Of(PreparedRows rows, double share)
    {
        int size = rows.Rows[0].Length + 1;
        double scale = Math.Sqrt(share / rows.Rows.Count);
        double[][] factor = new double[size][];
        for (int i = 0; i < size; i++)
        {
            factor[i] = new double[size];
            factor[i][i] = Ridge;
        }

        foreach (var (features, label) in rows.Rows.Zip(rows.Labels))
        {
            double[] row = [.. features.Append(label).Select(x => scale * x)];
            for (int i = 0; i < size; i++)
            {
                Rotate(factor[i].AsSpan(i), row.AsSpan(i));
            }
        }

        var inputs = factor.Select(row => row[..^1]);
        var labels = factor.Select(row => row[^1]);
        return new PreparedRows([.. inputs], [.. labels], rows.LeftOut);
    }

    /// <summary>The Givens rotation that zeroes the row's first entry.</summary>
    private static void Rotate(Span<double> pivot, Span<double> row)
    {
        var (sin, cos) = Math.SinCos(Math.Atan2(row[0], pivot[0]));
        for (int j = 0; j < row.Length; j++)
        {
            double upper = pivot[j];
            double lower = row[j];
            pivot[j] = (cos * upper) + (sin * lower);
            row[j] = (cos * lower) - (sin * upper);
        }
    }
}
