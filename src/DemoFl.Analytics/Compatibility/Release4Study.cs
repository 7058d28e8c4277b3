namespace DemoFl.Analytics.Studies;

/// <summary>The study rules of release 4, for its stored runs and its servers. Its nodes can answer today's rounds.</summary>
internal static class Release4Study
{
    public static readonly StudyRules Rules = Release7Study.Rules with
    {
        RequiresSitesWithRows = false,
        CountsSitesWithoutValues = false,
        DealsPersonsWhole = false,
        RefusesSmallStrata = false,
        CountsEmptyFollowUp = false,
        SkipsWeightedPhSums = false,
        SignalsPersons = false,
        OffersSiteChecks = false,
        OffersFurtherCounts = false,
    };

    public static StudyRules RulesOf(StudyState state) => state.Revision == 0 ? Rules : Release5Study.RulesOf(state);
}
