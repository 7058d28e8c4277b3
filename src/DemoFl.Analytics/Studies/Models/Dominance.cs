namespace DemoFl.Analytics.Studies;

/// <summary>How a site's rows share the weight in a sum.</summary>
/// <param name="Rows">The number of rows.</param>
/// <param name="Largest">The weight of the heaviest row.</param>
/// <param name="Total">The weight of all rows.</param>
internal readonly record struct RowWeights(int Rows, double Largest, double Total)
{
    public static RowWeights Of(double[] weights) => new(weights.Length, weights.DefaultIfEmpty().Max(), weights.Sum());

    /// <summary>Whether one row has most of the site's weight. A site with few rows relies on the others' to hide them.</summary>
    public bool AreDominated(int minRows) =>
        !double.IsFinite(Total) || (Rows >= Math.Max(2, minRows) && Largest > Dominance.MaxShare * Total);
}

/// <summary>Sums that a site withholds if one of its rows would make up most of them.</summary>
internal static class Dominance
{
    /// <summary>The largest share of the weight in one row. Beyond it, the information would show that row.</summary>
    public const double MaxShare = 0.9;

    public static StudyRefusal Refusal =>
        new("one row dominates the weights of all sites, and the sums would expose it; transform skewed columns or check for separation");

    /// <summary>
    /// Sums several parts; empty if a site withholds them. A row that dominates its own site is then compared with the pooled weight of the
    /// other rows. Sites round that up to a power of two, since the exact rest would give away the row's own weight.
    /// </summary>
    /// <param name="study">The question.</param>
    /// <param name="lengths">The number of values of each part.</param>
    /// <param name="partsOf">A site's values and weights of each part.</param>
    /// <param name="redact">See <see cref="StudyRound.Reals.Redact"/>.</param>
    public static async Task<double[]> SumAsync(
        Study study,
        int[] lengths,
        Func<StudyRows, IEnumerable<(double[] Values, RowWeights Weights)>> partsOf,
        Func<double[], double[]>? redact = null
    )
    {
        double[] sums = await study.AskAsync(RoundOf(others: new double[lengths.Length]));
        if (sums is not [] || !study.Rules.PoolsDominance || !study.Analysis.PoolsWeights)
        {
            return sums;
        }

        double[]? rest = await study.TrySumAsync(lengths.Length, rows => Finite(partsOf(rows).Select(part => RestOf(part.Weights))));
        return rest is null ? [] : await study.AskAsync(RoundOf(rest));

        StudyRound.Reals RoundOf(double[] others) => new(lengths.Sum(), rows =>
            {
                var parts = partsOf(rows).ToArray();
                return parts.Zip(others, (part, weight) => IsExposed(part.Weights, weight)).Contains(true)
                    ? null
                    : Finite(parts.SelectMany(part => part.Values));
            }) { Redact = redact };

        bool IsExposed(RowWeights site, double others) =>
            site.AreDominated(study.MinRows) && !(site.Largest <= MaxShare * (site.Largest + others));

        double RestOf(RowWeights site)
        {
            double others = site.AreDominated(study.MinRows) ? Math.Max(0, site.Total - site.Largest) : site.Total;
            return Math.Pow(2, Math.Ceiling(Math.Log2(others)));
        }
    }

    private static double[]? Finite(IEnumerable<double> values) =>
        values.ToArray() is var all && Array.TrueForAll(all, double.IsFinite) ? all : null;
}
