using MathNet.Numerics.Distributions;

namespace DemoFl.Analytics.Studies;

/// <summary>The area under the ROC curve, with the variance of DeLong et al. (Biometrics 44, 1988).</summary>
internal static class RocArea
{
    private const string Name = "AUC";

    /// <summary>The Mann-Whitney statistic: each site adds one number, the pooled mid-ranks of its rows with the event.</summary>
    public static async Task<Measure> PooledAsync(Study study, ScoredRows scored, ScoreBins bins, RiskGroups groups)
    {
        var (ranks, events) = (bins.MidRanks, groups.Totals.Sum(group => group.Observed));
        double[] sum = await study.SumAsync(1, rows =>
            [bins.Of(rows[scored.Score]).Zip(scored.Outcome.ValuesOf(rows), (bin, y) => y * ranks[bin]).Sum()]
        );
        double area = (sum[0] - (events * (events + 1) / 2)) / (events * (study.Rows - events));
        return Measure.OfShare(Name, area, Of(Spread(area, bins, groups)).Error);
    }

    /// <summary>The exact area of one site's rows.</summary>
    public static Measure At(StudyRows rows, ScoredRows scored)
    {
        double[] outcomes = scored.Outcome.ValuesOf(rows);
        var ties = RowGroups.By(rows[scored.Score]).Rows.OrderBy(tied => rows[scored.Score][tied[0]]);
        return Of([.. ties.Select(tied => (tied.Sum(row => outcomes[row]), tied.Sum(row => 1 - outcomes[row])))]);
    }

    /// <param name="bins">The rows with and without the event, by ascending score. Those of one bin are tied.</param>
    private static Measure Of((double Events, double Others)[] bins)
    {
        var (events, others) = (bins.Sum(bin => bin.Events), bins.Sum(bin => bin.Others));
        var (above, below, area, ofEvents, ofOthers) = (events, 0.0, 0.0, 0.0, 0.0);
        foreach (var bin in bins)
        {
            // A row's placement is the share of the other class that it is ordered correctly against.
            var (high, low) = ((below + (bin.Others / 2)) / others, (above - (bin.Events / 2)) / events);
            (area, ofEvents, ofOthers) = (area + (bin.Events * high / events), ofEvents + (bin.Events * high * high), ofOthers + (bin.Others * low * low));
            (above, below) = (above - bin.Events, below + bin.Others);
        }

        double variance = (((ofEvents / events) - (area * area)) / (events - 1)) + (((ofOthers / others) - (area * area)) / (others - 1));
        return Measure.OfShare(Name, bins is [] ? double.NaN : area, Math.Sqrt(Math.Max(0, variance)));
    }

    /// <summary>
    /// Estimates each bin's classes, which are not revealed. Each group's known totals are spread over its bins as they would be if the
    /// scores of both classes were normal, with this area.
    /// </summary>
    private static (double Events, double Others)[] Spread(double area, ScoreBins bins, RiskGroups groups)
    {
        var (rows, events) = (groups.Totals.Sum(group => group.Rows), groups.Totals.Sum(group => group.Observed));
        double distance = Math.Sqrt(2) * Normal.InvCDF(0, 1, Math.Clamp(area, 1e-3, 1 - 1e-3));
        double share = events / rows,
            spread = Math.Sqrt(1 + (share * (1 - share) * distance * distance));
        (int Group, double Events, double Others)[] shape =
        [
            .. bins.MidRanks.Zip(bins.Sizes, groups.OfBin)
                .Select(bin =>
                {
                    double score = (share * distance) + (spread * Normal.InvCDF(0, 1, Math.Clamp((bin.First - 0.5) / rows, 1e-9, 1 - 1e-9)));
                    double odds = share / (1 - share) * Math.Exp(distance * (score - (distance / 2)));
                    return (bin.Third, bin.Second * odds / (1 + odds), bin.Second / (1 + odds));
                }),
        ];
        var byGroup = shape.ToLookup(bin => bin.Group);
        return Array.ConvertAll(shape, bin =>
        {
            var (known, all) = (groups.Totals[bin.Group], byGroup[bin.Group]);
            return (known.Observed * bin.Events / all.Sum(b => b.Events), (known.Rows - known.Observed) * bin.Others / all.Sum(b => b.Others));
        });
    }
}
