namespace DemoFl.Learning;

/// <summary>
/// Regression metrics as sums for secure aggregation: the targets' moments, and the squared and absolute errors. They are
/// <see cref="ExactSum"/>s, which keep double precision for errors between 2^-40 and 2^60 units, whatever the targets' offset.
/// </summary>
/// <param name="unit">A public magnitude of the targets.</param>
internal sealed class ErrorSums(double unit)
{
    public const int Words = ColumnMoments.Words + (2 * ExactSum.Words);

    /// <summary>The cap on a value in units, which keeps the sums of a diverged model finite.</summary>
    private const double Most = 1L << 60;

    /// <summary>A power of two, so that dividing by it is exact.</summary>
    private readonly double _unit = Math.ScaleB(1, Math.ILogB(unit));

    /// <summary>One party's sums.</summary>
    public long[] Measure(IReadOnlyList<(float Prediction, float Target)> rows)
    {
        var squared = default(ExactSum);
        var absolute = default(ExactSum);
        foreach (var (prediction, target) in rows)
        {
            double error = Math.Abs(((double)prediction - target) / _unit) is < Most and var finite ? finite : Most;
            squared.AddProduct(error, error);
            absolute.Add(error);
        }

        long[] words = new long[Words];
        ColumnMoments.Write(rows.Select(row => Math.Clamp(row.Target / _unit, -Most, Most)), words);
        squared.Write(words.AsSpan(ColumnMoments.Words));
        absolute.Write(words.AsSpan(ColumnMoments.Words + ExactSum.Words));
        return words;
    }

    /// <summary>The metrics of all parties' rows; NaN without rows.</summary>
    /// <exception cref="UnusableSumException">The count is negative.</exception>
    public RegressionMetrics Read(ReadOnlySpan<long> sum)
    {
        var (count, _, deviation) = ColumnMoments.Read(sum);
        var squaredErrors = sum[ColumnMoments.Words..];
        var absoluteErrors = squaredErrors[ExactSum.Words..];
        double meanSquared = Mean(squaredErrors, count) * _unit * _unit;
        double meanAbsolute = Mean(absoluteErrors, count) * _unit;
        double variance = Math.Pow(deviation * _unit, 2);
        return RegressionMetrics.Of(count, meanSquared, meanAbsolute, variance);
    }

    private static double Mean(ReadOnlySpan<long> words, long count) =>
        count > 0 ? ExactSum.Ratio(ExactSum.Read(words), ExactSum.Whole(count)) : double.NaN;
}
