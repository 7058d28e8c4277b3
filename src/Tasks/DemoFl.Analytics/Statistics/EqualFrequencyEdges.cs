namespace DemoFl.Analytics;

/// <summary>Round bin edges that divide the rows of a noisy histogram about equally, by linear interpolation within its bins.</summary>
internal static class EqualFrequencyEdges
{
    /// <summary>The rounding step, as a fraction of a new bin's width.</summary>
    private const double Rounding = 0.4;

    /// <summary>Returns finite, strictly ascending edges.</summary>
    /// <param name="bounds">The histogram's edges, one more than its counts. The outer two may be infinite.</param>
    /// <param name="counts">Its noisy counts.</param>
    /// <param name="bins">The number of bins to aim for.</param>
    /// <param name="keptShare">A bin with more than this share of the rows keeps its own edges too.</param>
    /// <param name="areWhole">Whether edges must be integers.</param>
    /// <param name="keptStep">The rounding step within such a bin is at least this fraction of its width.</param>
    public static double[] Of(double[] bounds, long[] counts, int bins, double keptShare, bool areWhole, double keptStep = 0)
    {
        double total = Math.Max(1, counts.Sum()),
            perBin = total / bins,
            below = 0;
        List<double> edges = [];
        for (int cell = 0, next = 1; cell < counts.Length; below += counts[cell++])
        {
            double from = bounds[cell];
            double to = bounds[cell + 1];
            long rows = counts[cell];
            double rowsPerStep = Math.Min(rows, Rounding * perBin);
            if (rows > keptShare * total)
            {
                edges.AddRange(from, to);
                rowsPerStep = Math.Max(rowsPerStep, keptStep * rows);
            }

            for (; next < bins && next * perBin <= below + rows; next++)
            {
                double perRow = (to - from) / rows,
                    step = Math.Max(areWhole ? 1 : 0, perRow * rowsPerStep);
                double finiteEnd = double.IsFinite(from) ? from : to;
                edges.Add(double.IsFinite(perRow) ? NiceBinEdges.Near(from + (((next * perBin) - below) * perRow), step) : finiteEnd);
            }
        }

        // Adding zero turns -0 into 0.
        var rounded = edges.Where(double.IsFinite).Select(edge => (areWhole ? Math.Ceiling(edge) : edge) + 0.0);
        return [.. rounded.Distinct().Order()];
    }
}
