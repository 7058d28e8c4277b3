namespace DemoFl.Analytics.Evaluations;

/// <summary>What one site can tell about the unit of its trainer's accuracy.</summary>
internal enum AccuracyUnit
{
    /// <summary>A count of examples, a declared fraction, or 0.</summary>
    Fraction,

    /// <summary>Above 1.</summary>
    Percent,

    /// <summary>A fraction, or at most 1 %.</summary>
    Unstated,
}

/// <summary>Gives all sites of an evaluation one unit. A site cannot tell 0.9 % from a fraction of 0.9 by its own figure.</summary>
internal static class AccuracyUnits
{
    private const double Rounding = 1e-6;

    /// <summary>The unit of an accuracy, of which <paramref name="sum"/> is the product with the examples.</summary>
    public static AccuracyUnit Of(double sum, long examples, bool isFraction)
    {
        if (sum > examples * (1 + Rounding))
        {
            return AccuracyUnit.Percent;
        }

        return isFraction || sum == 0 ? AccuracyUnit.Fraction : AccuracyUnit.Unstated;
    }

    /// <summary>A site's results. If one model shows that its trainer reports percent, that holds for all.</summary>
    public static SiteResult[] AtSite(SiteResult[] results)
    {
        bool isPercent = Array.Exists(results, result => result.Unit == AccuracyUnit.Percent);
        return Array.ConvertAll(results, result =>
            isPercent && result.Unit == AccuracyUnit.Unstated ? result with { Unit = AccuracyUnit.Percent } : result
        );
    }

    /// <summary>The results with their accuracies as fractions. A job in which an unstated unit may be percent has been refused.</summary>
    public static SiteResult[] InFractions(SiteResult[] results) =>
        Array.ConvertAll(results, result => result.Unit == AccuracyUnit.Percent ? FromPercent(result) : result);

    private static SiteResult FromPercent(SiteResult result)
    {
        Ratio[] figures = [.. result.Figures];
        var accuracy = figures[SiteResult.Accuracy];
        figures[SiteResult.Accuracy] = accuracy with { Sum = accuracy.Sum / 100 };
        return result with { Figures = figures };
    }
}
