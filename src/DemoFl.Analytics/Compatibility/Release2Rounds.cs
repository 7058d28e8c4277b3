using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>The queries of release 2, which have no protection level. Their grid search is <see cref="EqualWidthGrid"/>.</summary>
internal static class Release2Rounds
{
    /// <summary>Takes the place of a level's name in results and logs.</summary>
    public const string Name = "release-2";

    public static readonly Diagnostic Warning = StudyCodes.LegacyQueryRounds.Of(
        "This query used the rounds of release 2, because a node or the stored run is of that release. They lack rules of level strict. "
            + "Upgrade every node, and start a new query."
    );

    private static readonly StatisticsRules Release2 = new()
    {
        FirstGrid = (powers, least, _) => EqualWidthGrid.Look(powers, least),
        CloserGrid = EqualWidthGrid.Closer,
        FineGrid = EqualWidthGrid.Fine,
        AddFlags = AddFlags,
    };

    /// <summary>The rules of a query that has begun.</summary>
    public static StatisticsRules Rules(this StatisticsState state) => state.IsRelease2() ? Release2 : StatisticsRules.Current;

    /// <summary>The protection of a stored query or a declared round. Those of release 2 have no level.</summary>
    public static Protection ToProtection(this ProtectionLevel? level) =>
        level switch
        {
            ProtectionLevel.Audited => Protection.Audited,
            ProtectionLevel.Strict => Protection.Strict,
            ProtectionLevel.Dp => Protection.Dp,
            _ => Protection.Release2,
        };

    /// <summary>Whether a query that has begun uses these rounds.</summary>
    private static bool IsRelease2(this StatisticsState state) => state.Level is null;

    /// <summary>Adds a non-empty flag for every category and every crossed cell.</summary>
    private static void AddFlags(StatisticsPlan plan, AnswerParts parts)
    {
        foreach (int field in plan.Fields.Where(f => plan.Schema.Fields[f].HasLevels))
        {
            parts.Add(AnswerPart.AnyOfLevels, field, plan.Schema.Fields[field].Levels.Length);
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            parts.Add(AnswerPart.AnyOfCrossed, index, StatisticsPlan.CellsOf(plan.Schema, pair));
        }
    }

    /// <summary>These rounds cannot withhold a histogram, so they are refused after one with today's edges.</summary>
    public static void RequireBins(StatisticsPlan plan, OwnerTable table, OwnerBook book) =>
        ExactGroup.Enter(() =>
        {
            var histograms = plan.Numbers.Select(field => table.BinsOf(field, edges: null));
            if (plan.State.IsRelease2() && book.Admit([.. histograms], records: plan.Open is not null).Contains(false))
            {
                throw new BookRefusalException(
                    "its dataset has answered exact histograms at level strict, and the bin edges of release 2 would expose the rows "
                        + "between two edges; upgrade the server and all nodes, or ask with --noised"
                );
            }
        });
}
