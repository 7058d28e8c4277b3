namespace DemoFl.Analytics;

/// <summary>Estimates from the noisy sum of a <see cref="PrivateQuery"/>, with 95 % intervals for the value without noise.</summary>
internal sealed class PrivateEstimates(PrivateQuery query)
{
    /// <summary>A column needs this many standard deviations of values. Below that, the delta method fails for ratios.</summary>
    private const double MinSignal = 5;

    private static readonly double Z = StudentDistribution.Normal.Bound(0.05);

    public PrivateQueryLayout Layout { get; } = new(query);

    /// <summary>The standard deviation of every count.</summary>
    public double Noise => query.Deviation / Layout.Unit;

    public Interval Rows => Counts(AnswerPart.Rows, 0)[0];

    public Interval[] Counts(AnswerPart part, int index) =>
        Array.ConvertAll(Sums(part, index), rows => Around(rows, Noise).Map(count => Math.Max(0, count)));

    /// <summary>A bounded column's mean and sample standard deviation, by the delta method; null if it has too few values.</summary>
    public (Interval Mean, Interval Deviation)? Moments(int field)
    {
        if (Sums(AnswerPart.Moments, field) is not [var n, var sum, var squares] || n < Math.Max(2, MinSignal * Noise))
        {
            return null;
        }

        var column = Layout.Schema.Fields[field];
        double minimum = column.Minimum!.Value;
        double half = (column.Maximum!.Value - minimum) / 2;

        // The sums are those of 1, z and 2z² - 1, for values scaled to z in [-1, 1]. Each has the same noise.
        double z = sum / n;
        double q = squares / n;
        double relativeNoise = Noise / n;
        var scaledMean = Around(z, relativeNoise * Math.Sqrt(1 + (z * z)));

        // The variance's gradient by the three sums is (2z² - q/2, -2z, 1/2) / n.
        double slopeByCount = (2 * z * z) - (q / 2);
        double gradientNorm = Math.Sqrt(0.25 + (4 * z * z) + Math.Pow(slopeByCount, 2));
        var scaledVariance = Around(((q + 1) / 2) - (z * z), relativeNoise * gradientNorm);

        var mean = scaledMean.Map(value => minimum + (half * (1 + Math.Clamp(value, -1, 1))));
        var deviation = scaledVariance.Map(value => half * Math.Sqrt(Math.Clamp(value, 0, 1) * n / (n - 1)));
        return (mean, deviation);
    }

    /// <summary>
    /// A quantile, interpolated within its bin. The interval ends at the nearest edges that are significantly below and above it, so it is
    /// conservative.
    /// </summary>
    public Interval Quantile(int field, double share)
    {
        double[] edges = Layout.EdgesOf(field);
        double[] bins = Sums(AnswerPart.Numbers, field)[..^1];
        double rank = share * bins.Sum();
        double[] excess = [.. edges.Select((_, edge) => bins.Take(edge).Sum() - rank)];
        int reached = Array.FindIndex(excess, 1, rows => rows >= 0);
        int high = reached > 0 ? reached : bins.Length;
        int low = high - 1;
        double shareOfBin = Math.Clamp(-excess[low] / Math.Max(1, bins[low]), 0, 1);
        double value = double.Lerp(edges[low], edges[high], shareOfBin);
        while (low > 0 && excess[low] > -Margin(low))
        {
            low--;
        }

        while (high < bins.Length && excess[high] < Margin(high))
        {
            high++;
        }

        return new Interval(value, edges[low], edges[high]);

        // An edge's excess weights the noise of each bin below it by 1 - share, and of each bin above it by share.
        double Margin(int edge)
        {
            double below = Math.Pow(1 - share, 2) * edge;
            double above = share * share * (bins.Length - edge);
            return Z * Noise * Math.Sqrt(below + above);
        }
    }

    private static Interval Around(double value, double error) => new(value, value - (Z * error), value + (Z * error));

    private double[] Sums(AnswerPart part, int index) =>
        Array.ConvertAll(query.Sum![Layout.Parts[part, index]], sum => (double)sum / Layout.Unit);

    internal readonly record struct Interval(double Value, double Low, double High)
    {
        public Interval Map(Func<double, double> monotone) => new(monotone(Value), monotone(Low), monotone(High));
    }
}
