namespace DemoFl.Analytics.Evaluations;

/// <summary>The count of one model's contributors, which precedes its sums. It says how many sites have a figure, and not which.</summary>
/// <param name="Sites">The sites with each figure. Those with a loss are the sites with examples.</param>
/// <param name="IsShown">Whether each figure has k sites and m examples.</param>
/// <param name="Classes">The number of classes; 0 without scores, or if the sites differ in it.</param>
/// <param name="WithOneClass">The sites whose examples are all of one class.</param>
internal sealed record ModelCensus(long[] Sites, bool[] IsShown, int Classes, long WithOneClass)
{
    /// <summary>The last word holds four counts of sites.</summary>
    private const int CountBits = 16;

    /// <summary>The sites that have used untrained local tensors.</summary>
    public long WithUntrainedLocal { get; init; }

    /// <summary>The sites that report the accuracy in percent; 0 if it is withheld.</summary>
    public long InPercent { get; init; }

    /// <summary>The sites whose accuracy has an <see cref="AccuracyUnit.Unstated"/> unit; 0 if it is withheld.</summary>
    public long InUnstatedUnit { get; init; }

    public static int LengthOf(EvaluationRequest request) => (2 * request.FigureNames.Length) + 3;

    /// <summary>A site's words. It counts its examples only up to m, because it may be the only contributor.</summary>
    public static long[] Of(SiteResult site, EvaluationState state)
    {
        long classes = site.Scores?.Classes ?? 0;
        long[] has = Array.ConvertAll(site.Figures, figure => figure.Count > 0 ? 1L : 0);
        var examples = has.Select(mark => mark * Math.Min(site.Examples, state.Request.MinRows));
        long counts = Mark(site.Scores is { HasOneClass: true }, 0);
        counts += Mark(site.HasUntrainedLocal, 1);
        counts += Mark(site.Unit == AccuracyUnit.Percent, 2);
        counts += Mark(site.Unit == AccuracyUnit.Unstated, 3);
        return [.. has, .. examples, classes, classes * classes, counts];
    }

    public static ModelCensus Read(long[] sum, EvaluationState state)
    {
        int figures = state.Request.FigureNames.Length;
        long[] sites = sum[..figures];
        bool[] isShown = [.. sites.Zip(sum[figures..], AreEnough)];

        // The sites agree exactly if the variance of their numbers is 0.
        long classes = sum[^3];
        long squares = sum[^2];
        bool isAgreed = sites[0] > 0 && classes * classes == sites[0] * squares;
        long counts = sum[^1];
        return new ModelCensus(sites, isShown, isAgreed ? (int)(classes / sites[0]) : 0, isShown[0] ? Count(counts, 0) : 0)
        {
            WithUntrainedLocal = Count(counts, 1),
            InPercent = isShown[SiteResult.Accuracy] ? Count(counts, 2) : 0,
            InUnstatedUnit = isShown[SiteResult.Accuracy] ? Count(counts, 3) : 0,
        };

        bool AreEnough(long contributors, long examples) => contributors >= state.MinSites && examples >= state.Request.MinRows;
    }

    private static long Mark(bool isSet, int position) => isSet ? 1L << (CountBits * position) : 0;

    private static long Count(long counts, int position) => (counts >>> (CountBits * position)) & ((1L << CountBits) - 1);
}
