namespace DemoFl.Analytics.Studies;

/// <summary>
/// Refuses a question whose text and schema allow a reading that makes its result wrong. That happens when a job is made, before any owner
/// is asked. A stored result can still be read, and has the same findings as warnings.
/// </summary>
internal static class QuestionCheck
{
    /// <exception cref="FormatException">The question is ambiguous, or its propensity weights do not fit it.</exception>
    public static void Require(StudyQuestion question)
    {
        ComparedTreatment.Require(question);
        string[] findings = [.. AmbiguitiesOf(Analysis.Of(question)).Select(found => found.Text)];
        if (findings is not [])
        {
            throw new FormatException(string.Join(' ', findings));
        }
    }

    private static IEnumerable<Diagnostic> AmbiguitiesOf(Analysis analysis)
    {
        var ofEvents = analysis.Survival is null ? [] : analysis.Events.Select(SurvivalOutcome.CensoringFlag).OfType<Diagnostic>();
        var ofMethod = analysis switch
        {
            ModelAnalysis model => model.Formula.Groups.Warnings().Where(found => found.Is(StudyCodes.GroupsSpanSites)),
            ValidationAnalysis validation => validation.UnknownCategories(),
            _ => [],
        };
        return ofEvents.Concat(ofMethod).WithoutRepeats();
    }
}
