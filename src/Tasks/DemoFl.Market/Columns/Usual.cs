namespace DemoFl.Market;

/// <summary>Centre and scale of a numeric column, coarsely rounded so as not to expose individual rows.</summary>
/// <param name="Centre">A multiple of <paramref name="Spread"/>, near the mean.</param>
/// <param name="Spread">1, 2 or 5 times a power of ten, near the standard deviation.</param>
internal readonly record struct Usual(double Centre, double Spread)
{
    private static readonly double[] Steps = [1, 2, 5, 10];

    /// <summary>The identity: centre 0, scale 1.</summary>
    public static Usual None { get; } = new(0, 1);

    /// <summary>Rounds a mean and standard deviation.</summary>
    public static Usual Of(double mean, double deviation)
    {
        if (!(deviation > 0))
        {
            return new Usual(Math.Round(mean), 1);
        }

        double ten = Math.Pow(10, Math.Floor(Math.Log10(deviation)));
        double spread = Steps.Select(s => s * ten).MinBy(s => Math.Abs(Math.Log(s / deviation)));
        return new Usual(Math.Round(mean / spread) * spread, spread);
    }

    /// <summary>Combines datasets: the median centre, and a scale that covers their scales and the distances between them.</summary>
    public static Usual Of(IReadOnlyCollection<Usual> told)
    {
        double median = told.Select(t => t.Centre).Order().ElementAt(told.Count / 2);
        return Of(median, told.Max(t => Math.Max(t.Spread, Math.Abs(t.Centre - median) / 2)));
    }

    /// <summary>Standardises a value.</summary>
    public double Scaled(double value) => (value - Centre) / Spread;

    internal bool IsValid() => double.IsFinite(Centre) && double.IsFinite(Spread) && Spread > 0;
}
