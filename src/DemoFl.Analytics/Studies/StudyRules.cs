using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The rules of a study that differ between releases. Parties replay a question, so all must follow the same rules, which
/// <see cref="StudyState.Format"/> and <see cref="StudyState.Revision"/> select. Earlier ones are in the folder Compatibility.
/// </summary>
internal sealed record StudyRules
{
    public static readonly StudyRules Current = new()
    {
        TestsIsolatedRows = true,
        TestsDeclaredWeights = true,
        TestsCrossCells = true,
        PoolsDominance = true,
        CountsUndefinedRows = true,
        CategoryFates = RareCategories.FatesOf,
        CategoryGroups = RareCategories.GroupsOf,
        NamesMergedCategories = true,
        MergesBeforeReleveling = true,
        AllowsEmptyCells = true,
        DetectsSiteConstants = true,
        ChoosesEventByWords = true,
        UsesColumnBasis = true,
        Coding = RCoding.Of,
        RefusesMisreadings = true,
        FlowsZeroWeights = true,
        MergesUnorderedReference = true,
        TimeGridOf = TimeGrid.OfAsync,
        KeepsChosenTimes = true,
        SeparatesExitsAtEdges = true,
        PoolsEventMinimum = true,
        SupportsPropensityAndPhTest = true,
        SupportsValidation = true,
        DealsPersonsWhole = true,
        RefusesSmallStrata = true,
        CountsEmptyFollowUp = true,
        SkipsWeightedPhSums = true,
        RequiresSitesWithRows = true,
        CountsSitesWithoutValues = true,
        SignalsPersons = true,
        OffersSiteChecks = true,
        OffersFurtherCounts = true,
        OffersFlowAndQuartiles = true,
    };

    /// <summary>Whether level strict tests that a model's columns single out no row and no event.</summary>
    public required bool TestsIsolatedRows { get; init; }

    /// <summary>Whether level strict has a dry run in which sites test the weights against their earlier answers.</summary>
    public required bool TestsDeclaredWeights { get; init; }

    /// <summary>Whether a model tests the cells of its crossed factors. Otherwise they count as too small.</summary>
    public required bool TestsCrossCells { get; init; }

    /// <summary>Whether a sum that one row dominates at its site is tried again against all sites' weights.</summary>
    public required bool PoolsDominance { get; init; }

    /// <summary>Whether a round counts the rows in which a computed variable is undefined.</summary>
    public required bool CountsUndefinedRows { get; init; }

    /// <summary>Decides from a factor's counts which categories are kept, merged or dropped: one code for each.</summary>
    public required Func<Study, RowExpression, CategoryCounts, long[]> CategoryFates { get; init; }

    /// <summary>Decodes <see cref="CategoryFates"/> into the new categories, each as the original ones in it.</summary>
    public required Func<long[], int[][]> CategoryGroups { get; init; }

    /// <summary>Whether merged categories are named as a range or as "other", and not by listing their parts.</summary>
    public required bool NamesMergedCategories { get; init; }

    /// <summary>Whether rare categories are merged before the reference category is put first.</summary>
    public required bool MergesBeforeReleveling { get; init; }

    /// <summary>Whether an interaction of factors may have a cell without rows.</summary>
    public required bool AllowsEmptyCells { get; init; }

    /// <summary>Whether a refused term is tested for being constant within each site, to explain the refusal.</summary>
    public required bool DetectsSiteConstants { get; init; }

    /// <summary>Whether an outcome's words, such as "dead" and "alive", override the order of its categories.</summary>
    public required bool ChoosesEventByWords { get; init; }

    /// <summary>Whether Newton's method works in a <see cref="ColumnBasis"/>.</summary>
    public required bool UsesColumnBasis { get; init; }

    /// <summary>Chooses the columns of a model's factors.</summary>
    public required TermCoding Coding { get; init; }

    /// <summary>Whether a <see cref="Misreading"/> ends the question. Otherwise its result has a warning.</summary>
    public required bool RefusesMisreadings { get; init; }

    /// <summary>Whether the category into which a chosen reference is merged becomes the reference also if they have no order.</summary>
    public required bool MergesUnorderedReference { get; init; }

    /// <summary>Whether the <see cref="CohortFlow"/> names weights of 0 among its conditions.</summary>
    public required bool FlowsZeroWeights { get; init; }

    /// <summary>Chooses the grid of survival curves from the time variable, the analyst's step and chosen times.</summary>
    public required Func<Study, RowExpression, double?, double[], Task<TimeGrid>> TimeGridOf { get; init; }

    /// <summary>Whether level strict prefers the analyst's times as edges when it merges intervals.</summary>
    public required bool KeepsChosenTimes { get; init; }

    /// <summary>Whether level strict counts the exits at an interval's end apart from those before it.</summary>
    public required bool SeparatesExitsAtEdges { get; init; }

    /// <summary>Whether the minimum count of events applies to all groups together, and not to each.</summary>
    public required bool PoolsEventMinimum { get; init; }

    /// <summary>Whether every party knows the keys propensity and ph-test.</summary>
    public required bool SupportsPropensityAndPhTest { get; init; }

    /// <summary>Whether every party knows the task validate.</summary>
    public required bool SupportsValidation { get; init; }

    /// <summary>Whether cross-validation keeps a person's rows in one fold, also without cluster().</summary>
    public required bool DealsPersonsWhole { get; init; }

    /// <summary>Whether a logistic model with very small strata is refused. Otherwise its result has a warning.</summary>
    public required bool RefusesSmallStrata { get; init; }

    /// <summary>Whether sites count the rows whose entry equals their exit, apart from the other missing ones.</summary>
    public required bool CountsEmptyFollowUp { get; init; }

    /// <summary>Whether level strict needs k-min sites with rows, and a regression without a formula counts them too.</summary>
    public required bool RequiresSitesWithRows { get; init; }

    /// <summary>Whether Table 1 counts the sites that lack an incomplete column, unless a node is of an earlier release.</summary>
    public required bool CountsSitesWithoutValues { get; init; }

    /// <summary>Whether a weighted Cox model ends before the sums of the test of proportional hazards, which is not shown.</summary>
    public required bool SkipsWeightedPhSums { get; init; }

    /// <summary>Whether the round after the first dry run carries a <see cref="Learning.PersonSignal"/>.</summary>
    public required bool SignalsPersons { get; init; }

    /// <summary>Whether nodes say that they know the rounds of <see cref="CohortCounts.ChecksSites"/>.</summary>
    public required bool OffersSiteChecks { get; init; }

    /// <summary>Whether nodes say that they know the rounds of <see cref="CohortCounts.HasFurtherCounts"/>.</summary>
    public required bool OffersFurtherCounts { get; init; }

    /// <summary>Whether nodes say that they know the rounds of <see cref="CohortCounts.HasFlowAndQuartiles"/>.</summary>
    public required bool OffersFlowAndQuartiles { get; init; }
}
