namespace DemoFl.Learning;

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

        var of = Layout.Schema.Fields[field];
        double half = (of.Maximum!.Value - of.Minimum!.Value) / 2,
            z = sum / n,
            q = squares / n;
        var mean = Around(z, Noise / n * Math.Sqrt(1 + (z * z)));
        var variance = Around(((q + 1) / 2) - (z * z), Noise / n * Math.Sqrt(0.25 + (4 * z * z) + Math.Pow((2 * z * z) - (q / 2), 2)));
        return (
            mean.Map(value => of.Minimum.Value + (half * (1 + Math.Clamp(value, -1, 1)))),
            variance.Map(value => half * Math.Sqrt(Math.Clamp(value, 0, 1) * n / (n - 1)))
        );
    }

    /// <summary>
    /// A quantile, interpolated within its bin. The interval ends at the nearest edges that are significantly below and above it, so it is
    /// conservative.
    /// </summary>
    public Interval Quantile(int field, double share)
    {
        double[] edges = Layout.EdgesOf(field),
            bins = Sums(AnswerPart.Numbers, field)[..^1];
        double[] excess = [.. edges.Select((_, edge) => bins.Take(edge).Sum() - (share * bins.Sum()))];
        int high = Array.FindIndex(excess, 1, rows => rows >= 0) is > 0 and var found ? found : bins.Length,
            low = high - 1;
        double value = double.Lerp(edges[low], edges[high], Math.Clamp(-excess[low] / Math.Max(1, bins[low]), 0, 1));
        while (low > 0 && excess[low] > -Margin(low))
        {
            low--;
        }

        while (high < bins.Length && excess[high] < Margin(high))
        {
            high++;
        }

        return new Interval(value, edges[low], edges[high]);

        double Margin(int edge) => Z * Noise * Math.Sqrt((Math.Pow(1 - share, 2) * edge) + (share * share * (bins.Length - edge)));
    }

    private static Interval Around(double value, double error) => new(value, value - (Z * error), value + (Z * error));

    private double[] Sums(AnswerPart part, int index) =>
        Array.ConvertAll(query.Sum![Layout.Parts[part, index]], sum => (double)sum / Layout.Unit);

    internal readonly record struct Interval(double Value, double Low, double High)
    {
        public Interval Map(Func<double, double> monotone) => new(monotone(Value), monotone(Low), monotone(High));
    }
}
