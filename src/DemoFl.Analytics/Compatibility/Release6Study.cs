namespace DemoFl.Analytics.Studies;

/// <summary>The study rules of release 6, for its stored runs and its servers. Its nodes follow them in any later revision too.</summary>
internal static class Release6Study
{
    public const int Revision = 2;

    private static readonly StudyRules Rules = Release7Study.Rules with { OffersFurtherCounts = false };

    public static StudyRules RulesOf(StudyState state) => state.Revision == Revision ? Rules : Release7Study.RulesOf(state);
}
