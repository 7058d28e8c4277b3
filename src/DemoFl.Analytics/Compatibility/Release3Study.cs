using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The study rounds of release 3, for its stored runs and while one of its nodes is connected. Parties replay a question, so they must
/// agree on every round. The length of the first dry run fixes the format.
/// </summary>
internal static class Release3Study
{
    public const int Format = 1;

    /// <summary>The length of a first dry run that begins a study in the current format.</summary>
    public const int OfferLength = QueryLevels.DryRunLength + 1;

    private const int MaxIntervals = 1_000;

    private const long Dropped = 0,
        Merged = 1,
        Kept = 2;

    private static readonly StudyRules Rules = Release4Study.Rules with
    {
        TestsIsolatedRows = false,
        TestsDeclaredWeights = false,
        TestsCrossCells = false,
        PoolsDominance = false,
        CountsUndefinedRows = false,
        CategoryFates = (_, _, counts) => FatesOf(counts),
        CategoryGroups = GroupsOf,
        NamesMergedCategories = false,
        MergesBeforeReleveling = false,
        AllowsEmptyCells = false,
        DetectsSiteConstants = false,
        ChoosesEventByWords = false,
        UsesColumnBasis = false,
        TimeGridOf = (study, time, step, _) => GridOfAsync(study, time, step),
        KeepsChosenTimes = false,
        SeparatesExitsAtEdges = false,
        PoolsEventMinimum = false,
        SupportsPropensityAndPhTest = false,
        SupportsValidation = false,
    };

    /// <summary>The signal needs only a coordinator that reads it, so it does not depend on the format.</summary>
    public static StudyRules RulesOf(StudyState state)
    {
        var later = Release4Study.RulesOf(state);
        return state.Format == Format ? Rules with { SignalsPersons = later.SignalsPersons } : later;
    }

    public static SubjectQuestion Offer(SubjectQuestion dryRun, string drawback) =>
        dryRun with
        {
            Terms = dryRun.Terms with { Length = OfferLength },
            Release3Terms = dryRun.Terms,
            Release3Drawback = drawback,
        };

    public static int FormatOf(RoundOrder first) => first.Length == OfferLength ? StudyState.Current : Format;

    /// <summary>A grid of round steps, which starts after time 0.</summary>
    private static async Task<TimeGrid> GridOfAsync(Study study, RowExpression variable, double? step)
    {
        var time = (await GroupMoments.OfAsync(study.Sums, [variable], Tabulation.Of()))[0][0];
        double width = step ?? TimeGrid.RoundStep(study, time, auditedIntervals: 80);
        return new TimeGrid(width, TimeGrid.Multiples(width, study.IsStrict ? TimeGrid.CoarseIntervals(time, width) : MaxIntervals));
    }

    /// <summary>Each category's fate. Rare categories are joined in one, with the smallest others as needed.</summary>
    private static long[] FatesOf(CategoryCounts counts)
    {
        var rare = counts.Present.FindAll(level => !counts.IsSafe([level]));
        while (rare.Count > 0 && !counts.IsSafe(rare))
        {
            if (rare.Count == counts.Present.Count)
            {
                return new long[counts.Levels];
            }

            rare.Add(counts.Present.Except(rare).MinBy(counts.RowsOf));
        }

        long[] fates = new long[counts.Levels];
        counts.Present.ForEach(level => fates[level] = Kept);
        rare.ForEach(level => fates[level] = Merged);
        return fates;
    }

    /// <summary>The categories that the fates leave, each as the original ones that it joins.</summary>
    private static int[][] GroupsOf(long[] fates)
    {
        var remaining = Enumerable.Range(0, fates.Length).Where(level => fates[level] != Dropped);
        var groups = remaining.GroupBy(level => fates[level] == Merged ? -1 : level);
        return [.. groups.Select(levels => levels.ToArray())];
    }
}
