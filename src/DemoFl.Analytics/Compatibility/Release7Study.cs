namespace DemoFl.Analytics.Studies;

/// <summary>The study rules of release 7, for its stored runs and its servers. Its nodes follow them in any later revision too.</summary>
internal static class Release7Study
{
    public const int Revision = 3;

    public static readonly StudyRules Rules = Release8Study.Rules with { OffersFlowAndQuartiles = false };

    public static StudyRules RulesOf(StudyState state) => state.Revision == Revision ? Rules : Release8Study.RulesOf(state);
}
