using System.Globalization;

namespace DemoFl.Analytics;

/// <summary>Readable bin edges, in steps of 1, 2 or 5 times a power of ten.</summary>
internal static class NiceBinEdges
{
    /// <summary>Returns edges that cover the range with 1 to 2.5 times the requested number of bins.</summary>
    public static double[] Between(double from, double to, int steps)
    {
        var (step, exponent) = StepUpTo((to - from) / steps);
        double width = step * Math.Pow(10, exponent);
        long low = (long)Math.Floor(from / width),
            high = (long)Math.Ceiling(to / width);
        int edges = (int)(high - low) + 1;
        return [.. Enumerable.Range(0, edges).Select(i => Scaled((low + i) * step, exponent))];
    }

    /// <summary>The edges of equal bins. Each is the double that its decimal text gives, so 0.3 and not 3 × 0.1.</summary>
    public static double[] Equal(double from, double to, int bins)
    {
        double width = (to - from) / bins,
            lastDigit = 1e-14 * Math.Max(Math.Abs(from), Math.Abs(to));
        var inner = Enumerable.Range(1, bins - 1).Select(i => from + (i * width));
        return [from, .. width > 1_000 * lastDigit && lastDigit > 1e-300 ? inner.Select(edge => Near(edge, lastDigit)) : inner, to];
    }

    /// <summary>Rounds a value to a multiple of the largest readable step up to <paramref name="maxStep"/>.</summary>
    public static double Near(double value, double maxStep)
    {
        var (step, exponent) = StepUpTo(Math.Max(maxStep, 1e-15 * Math.Abs(value)));
        return Scaled((long)Math.Round(value / (step * Math.Pow(10, exponent))) * step, exponent);
    }

    private static (int Step, int Exponent) StepUpTo(double width)
    {
        int exponent = (int)Math.Floor(Math.Log10(width));
        double raw = width / Math.Pow(10, exponent);
        int step = raw switch
        {
            >= 5 => 5,
            >= 2 => 2,
            _ => 1,
        };
        return (step, exponent);
    }

    /// <summary>Parses from text, because a product of doubles is not always the double nearest to the decimal value.</summary>
    private static double Scaled(long digits, int exponent) =>
        double.Parse(string.Create(CultureInfo.InvariantCulture, $"{digits}e{exponent}"), CultureInfo.InvariantCulture);
}
