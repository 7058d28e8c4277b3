namespace DemoFl.Analytics.Studies;

internal enum ForestLineKind
{
    /// <summary>A square with its interval.</summary>
    Estimate,

    /// <summary>A diamond that sums up the lines above it.</summary>
    Pooled,
    Reference,
    Heading,

    /// <summary>A test of the lines above it.</summary>
    Test,
}

/// <summary>A line of a <see cref="ForestPlot"/>.</summary>
internal sealed record ForestLine(ForestLineKind Kind, string Label)
{
    /// <summary>Relative to no effect, and for a ratio its logarithm. Null or NaN is undefined.</summary>
    public Coefficient? Estimate { get; init; }

    public bool IsIndented { get; init; }

    /// <summary>The rows behind the estimate, if they are known.</summary>
    public long? Rows { get; init; }

    /// <summary>Those of them with the event, if they are known.</summary>
    public long? Events { get; init; }

    /// <summary>Cochran's Q for independent estimates; none if fewer than two have a standard error.</summary>
    public static ForestLine[] TestOf(string name, IEnumerable<Coefficient?> estimates)
    {
        var defined = estimates.OfType<Coefficient>();
        Coefficient[] known = [.. defined.Where(c => double.IsFinite(c.Value) && c.Error > 0)];
        if (known.Length < 2)
        {
            return [];
        }

        double mean = Combined(known).Value;
        double q = known.Sum(c => Math.Pow((c.Value - mean) / c.Error, 2));
        var test = TestResult.ChiSquared(name, q, known.Length - 1);
        double share = 100 * Math.Max(0, 1 - (test.Freedom / test.Statistic));
        return [new(ForestLineKind.Test, $"{name}: Q = {test.Statistic:0.00} on {test.Freedom} df, {test.Probability}; I² = {share:0} %")];
    }

    /// <summary>The mean of independent estimates, weighted by their inverse variances.</summary>
    public static Coefficient Combined(Coefficient[] estimates)
    {
        double precision = estimates.Sum(c => 1 / (c.Error * c.Error));
        double mean = estimates.Sum(c => c.Value / (c.Error * c.Error)) / precision;
        return Coefficient.Of("", mean, 1 / Math.Sqrt(precision), StudentDistribution.Normal);
    }
}
