namespace DemoFl.Measurements.Figures.Accuracy;

/// <summary>Summary of a study's runs.</summary>
/// <param name="Seeds">
/// Seeds complete in both aggregation modes, with masked minus plain accuracy over the last rounds, as a fraction.
/// </param>
internal sealed record AccuracySummary(IReadOnlyList<(ulong Seed, double Difference)> Seeds)
{
    /// <summary>The mean over all seeds; null where no seed is complete.</summary>
    public double? MeanDifference => Seeds.Count == 0 ? null : Seeds.Average(s => s.Difference);

    public static AccuracySummary Of(AccuracyRecord record, int rounds)
    {
        var complete = record.Runs.Where(r => r.Accuracy.Count >= rounds).ToArray();
        var masked = complete.Where(run => run.Layout == "masked").OrderBy(run => run.Seed);
        var plain = complete.Where(run => run.Layout == "plain");
        var differences =
            from ours in masked
            join reference in plain on ours.Seed equals reference.Seed
            select (ours.Seed, ours.MeanOfLast - reference.MeanOfLast);
        return new AccuracySummary([.. differences]);
    }
}
