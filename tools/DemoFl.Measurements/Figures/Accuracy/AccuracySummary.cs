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
        return new([
            .. from masked in complete
            from plain in complete
            where (masked.Layout, plain.Layout) == ("masked", "plain") && masked.Seed == plain.Seed
            orderby masked.Seed
            select (masked.Seed, masked.MeanOfLast - plain.MeanOfLast),
        ]);
    }
}
