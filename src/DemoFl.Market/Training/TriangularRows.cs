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
        double[][] factor = [.. Enumerable.Range(0, size).Select(i => Enumerable.Range(0, size).Select(j => i == j ? Ridge : 0).ToArray())];
        foreach (var (features, label) in rows.Rows.Zip(rows.Labels))
        {
            double[] row = [.. features.Append(label).Select(x => scale * x)];
            for (int i = 0; i < size; i++)
            {
                Rotate(factor[i].AsSpan(i), row.AsSpan(i));
            }
        }

        return new PreparedRows([.. factor.Select(row => row[..^1])], [.. factor.Select(row => row[^1])], rows.LeftOut);
    }

    /// <summary>The Givens rotation that zeroes the row's first entry.</summary>
    private static void Rotate(Span<double> pivot, Span<double> row)
    {
        var (sin, cos) = Math.SinCos(Math.Atan2(row[0], pivot[0]));
        for (int j = 0; j < row.Length; j++)
        {
            (pivot[j], row[j]) = ((cos * pivot[j]) + (sin * row[j]), (cos * row[j]) - (sin * pivot[j]));
        }
    }
}
