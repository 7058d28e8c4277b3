using DemoFl.Analytics.Output;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Migration;

/// <summary>
/// Reads the last state of statistics of release 2. Its exact sums have the layout of level audited, which stores a verdict for each
/// figure. Release 2 derived those verdicts from noisy counts and from flags for empty cells, so they are derived again here.
/// </summary>
internal static class Release2Statistics
{
    /// <exception cref="InvalidDataException">The state is inconsistent.</exception>
    public static FinishedQuery Read(StatisticsState stored)
    {
        var plan = stored.IsNoised ? new StatisticsPlan(stored) : WithVerdicts(stored);
        return new FinishedQuery($"{TableStatistics.Of(plan).Rows} rows counted", FinishedQuery.Relabel(StatisticsResult.Of(plan)));
    }

    private static StatisticsPlan WithVerdicts(StatisticsState stored)
    {
        var plan = new StatisticsPlan(stored with { Level = ProtectionLevel.Audited, Stage = StatisticsStage.Fine });
        var least = plan.Least;
        long[] fine = new long[plan.Parts.Length];

        // Each section of the stored round is taken once, in its order: the row count and the histograms, then the flags.
        var words = new Queue<long>(stored.Fine);
        Take(1 + plan.Numbers.Sum(field => plan.GridOf(field).Count)).CopyTo(fine, 0);
        bool hasRows = least.IsReachedBy(plan.SizesOf(AnswerPart.Rows)[0]);
        foreach (int field in plan.Fields)
        {
            bool hasValues = hasRows && least.IsReachedBy(plan.SizesOf(AnswerPart.Values, field)[0]);
            if (plan.Schema.Fields[field].HasLevels)
            {
                var counts = plan.SizesOf(AnswerPart.Levels, field);
                Set(AnswerPart.ScreenedField, field, [hasValues, .. CellSuppression.OpenLevels(counts, Take(counts.Length), least)]);
            }
            else
            {
                var bins = NumberGrid.Merged(fine.AsSpan(plan.Parts[AnswerPart.Numbers, field]), least);
                Set(AnswerPart.ScreenedField, field, [hasValues, hasValues && bins.Count > 1]);
            }
        }

        for (int pair = 0; pair < stored.Crossed.Length; pair++)
        {
            long[] counts = plan.SizesOf(AnswerPart.Crossed, pair).ToArray();
            var cells = counts.Zip(Take(counts.Length), (count, flag) => flag == 0 || least.IsReachedBy(count));
            Set(AnswerPart.ScreenedCrossed, pair, [cells.All(isOpen => isOpen)]);
        }

        // Each site dropped m rows from the correlations if only a few rows had one of their columns but not all.
        long complete = Take(1)[0];
        var incomplete = Take(2 * plan.Compared.Length).Chunk(2);
        bool isSafe = incomplete.All(column => column[1] == 0 || least.IsReachedBy(column[0]));
        long mostPerDraw = (long)stored.Least * least.Parties;
        long dropped = isSafe ? 0 : mostPerDraw;
        Set(AnswerPart.ScreenedRows, 0, [hasRows, least.IsReachedBy(complete - dropped - mostPerDraw)]);

        var done = new StatisticsPlan(plan.State with { Stage = StatisticsStage.Done, Fine = fine, Exact = [.. stored.Exact, dropped] });
        done.Parts.Add(AnswerPart.Dropped, 0, 1);
        return words.Count == 0 && done.Parts.Length == done.State.Exact.Length ? done : throw Invalid();

        long[] Take(int count)
        {
            if (words.Count < count)
            {
                throw Invalid();
            }

            return [.. Enumerable.Range(0, count).Select(_ => words.Dequeue())];
        }

        void Set(AnswerPart part, int index, bool[] verdicts) =>
            Array.ConvertAll(verdicts, isOpen => isOpen ? 1L : 0).CopyTo(fine.AsSpan(plan.Parts[part, index]));
    }

    private static InvalidDataException Invalid() => new("The statistics query is invalid.");
}
