using MathNet.Numerics.Distributions;

namespace DemoFl.Analytics.Studies;

/// <summary>The area under the ROC curve, with the variance of DeLong et al. (Biometrics 44, 1988).</summary>
internal static class RocArea
{
    public const string Name = "AUC";

    /// <summary>The Mann-Whitney statistic: each site adds one number, the pooled mid-ranks of its rows with the event.</summary>
    public static async Task<Measure> PooledAsync(Study study, ScoredRows scored, ScoreBins bins, RiskGroups groups)
    {
        double[] ranks = bins.MidRanks;
        double events = groups.Totals.Sum(group => group.Observed);
        double[] sum = await study.Sums.SumAsync(1, rows =>
        {
            int[] binOf = bins.Of(rows[scored.Score]);
            double[] outcomes = scored.Outcome.ValuesOf(rows);
            return [binOf.Zip(outcomes, (bin, y) => y * ranks[bin]).Sum()];
        });
        double mannWhitney = sum[0] - (events * (events + 1) / 2);
        double pairs = events * (study.Counts.Rows - events);
        double area = mannWhitney / pairs;
        var placements = PlacementsOf(Spread(area, bins, groups));
        double[] moments = await study.Sums.SumAsync(4, rows =>
            MomentsOf(bins.Of(rows[scored.Score]), scored.Outcome.ValuesOf(rows), placements)
        );
        return Measure.OfShare(Name, area, ErrorOf(moments, events, study.Counts.Rows - events));
    }

    /// <summary>
    /// Corrects a pooled area for the pairs within a bin, which it has counted as tied. Each site adds one number: its rows' estimated
    /// distances from their mid-ranks, times their outcomes' residuals. The residuals cancel an error that a whole bin shares.
    /// </summary>
    public static async Task<Measure> RefineAsync(Measure area, Study study, ScoredRows scored, ScoreBins bins, RiskGroups groups)
    {
        long[] sizes = bins.Sizes;
        var expected = Spread(area.Value, bins, groups);
        double[] sum = await study.Sums.SumAsync(1, rows =>
        {
            double[] outcomes = scored.Outcome.ValuesOf(rows);
            double[] offsets = bins.OffsetsOf(rows[scored.Score]);
            int[] binOf = bins.Of(rows[scored.Score]);
            var terms = binOf.Select((bin, row) => sizes[bin] * offsets[row] * (outcomes[row] - RiskIn(bin)));
            return [terms.Sum()];
        });
        double events = groups.Totals.Sum(group => group.Observed);
        double pairs = events * (study.Counts.Rows - events);
        double refined = Math.Clamp(area.Value + (sum[0] / pairs), 0, 1);
        return Measure.OfShare(Name, refined, area.Error);

        double RiskIn(int bin) => expected[bin].Events / (expected[bin].Events + expected[bin].Others);
    }

    /// <summary>The exact area of one site's rows.</summary>
    public static Measure At(StudyRows rows, ScoredRows scored)
    {
        double[] outcomes = scored.Outcome.ValuesOf(rows);
        double[] distinct = SortedDistinct(rows[scored.Score]);
        int[] ranks = Array.ConvertAll(rows[scored.Score], score => Array.BinarySearch(distinct, score));
        var classes = new (double Events, double Others)[distinct.Length];
        foreach (var (rank, y) in ranks.Zip(outcomes))
        {
            classes[rank] = (classes[rank].Events + y, classes[rank].Others + 1 - y);
        }

        double[] moments = MomentsOf(ranks, outcomes, PlacementsOf(classes));
        double events = outcomes.Sum();
        return Measure.OfShare(Name, moments[0] / events, ErrorOf(moments, events, rows.Count - events));
    }

    /// <summary>Nearly all scores differ, so a hash set would take several times their memory.</summary>
    private static double[] SortedDistinct(double[] scores)
    {
        double[] sorted = [.. scores];
        Array.Sort(sorted);
        int count = 0;
        foreach (double score in sorted)
        {
            if (count == 0 || !score.Equals(sorted[count - 1]))
            {
                sorted[count++] = score;
            }
        }

        Array.Resize(ref sorted, count);
        return sorted;
    }

    /// <summary>By bin and class, the share of the other class that a row is ordered correctly against. Ties count half.</summary>
    /// <param name="bins">The rows with and without the event, by ascending score.</param>
    private static (double Event, double Other)[] PlacementsOf((double Events, double Others)[] bins)
    {
        double events = bins.Sum(bin => bin.Events);
        double others = bins.Sum(bin => bin.Others);
        var placements = new (double, double)[bins.Length];
        double above = events;
        double below = 0;
        foreach (var (index, bin) in bins.Index())
        {
            placements[index] = ((below + (bin.Others / 2)) / others, (above - (bin.Events / 2)) / events);
            above -= bin.Events;
            below += bin.Others;
        }

        return placements;
    }

    /// <summary>The sums of the placements and of their squares: for rows with the event, then for the others.</summary>
    private static double[] MomentsOf(int[] bins, double[] outcomes, (double Event, double Other)[] placements)
    {
        double[] sums = new double[4];
        foreach (var (bin, y) in bins.Zip(outcomes))
        {
            var (at, placement) = y == 1 ? (0, placements[bin].Event) : (2, placements[bin].Other);
            sums[at] += placement;
            sums[at + 1] += placement * placement;
        }

        return sums;
    }

    private static double ErrorOf(double[] moments, double events, double others)
    {
        double ofEvents = VarianceOfMean(moments[0], moments[1], events);
        double ofOthers = VarianceOfMean(moments[2], moments[3], others);
        return Math.Sqrt(Math.Max(0, ofEvents + ofOthers));

        static double VarianceOfMean(double sum, double squares, double n) => (squares - (sum * sum / n)) / (n * (n - 1));
    }

    /// <summary>
    /// Estimates each bin's classes, which are not revealed. Each group's known totals are spread over its bins as they would be if the
    /// scores of both classes were normal, with this area.
    /// </summary>
    private static (double Events, double Others)[] Spread(double area, ScoreBins bins, RiskGroups groups)
    {
        double rows = groups.Totals.Sum(group => group.Rows);
        double events = groups.Totals.Sum(group => group.Observed);
        double distance = Math.Sqrt(2) * Normal.InvCDF(0, 1, Math.Clamp(area, 1e-3, 1 - 1e-3));
        double share = events / rows;
        double spread = Math.Sqrt(1 + (share * (1 - share) * distance * distance));
        List<(int Group, double Events, double Others)> shape = [];
        foreach (var (midRank, size, group) in bins.MidRanks.Zip(bins.Sizes, groups.OfBin))
        {
            double quantile = Math.Clamp((midRank - 0.5) / rows, 1e-9, 1 - 1e-9);
            double score = (share * distance) + (spread * Normal.InvCDF(0, 1, quantile));
            double odds = share / (1 - share) * Math.Exp(distance * (score - (distance / 2)));
            shape.Add((group, size * odds / (1 + odds), size / (1 + odds)));
        }

        var byGroup = shape.ToLookup(bin => bin.Group);
        return Array.ConvertAll(shape.ToArray(), bin =>
        {
            var known = groups.Totals[bin.Group];
            var all = byGroup[bin.Group];
            return (
                known.Observed * bin.Events / all.Sum(b => b.Events),
                (known.Rows - known.Observed) * bin.Others / all.Sum(b => b.Others)
            );
        });
    }
}
