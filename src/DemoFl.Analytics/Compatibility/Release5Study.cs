namespace DemoFl.Analytics.Studies;

/// <summary>The study rules of release 5, for its stored runs and its servers. Its nodes follow them in any later revision too.</summary>
internal static class Release5Study
{
    private static readonly StudyRules Rules = Release7Study.Rules with { OffersSiteChecks = false, OffersFurtherCounts = false };

    public static StudyRules RulesOf(StudyState state) => state.Revision == 1 ? Rules : Release6Study.RulesOf(state);
}
