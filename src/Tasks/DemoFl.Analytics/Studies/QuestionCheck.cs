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
        Refuse(AmbiguitiesOf(Analysis.Of(question)));
    }

    /// <summary>The further rules for a job that has had no round.</summary>
    /// <param name="question">The question.</param>
    /// <param name="notes">The notes of the schema's fields.</param>
    /// <exception cref="FormatException">An event, a unit or a cause is unclear, or a covariate reads the outcome's time.</exception>
    public static void RequireOfNewJob(StudyQuestion question, ColumnNotes[] notes)
    {
        var analysis = Analysis.Of(question);
        var ofUnits = analysis is ValidationAnalysis validation ? validation.UnitsInOneSchema() : [];
        Refuse(UnclearEventsOf(analysis, new StudyLabels(analysis.Schema, notes)).Concat(ofUnits));
        OwnTime.Refuse(analysis);
        OtherCauses.RequireDeclared(analysis);
    }

    private static void Refuse(IEnumerable<Diagnostic> findings)
    {
        string[] texts = [.. findings.WithoutRepeats().Select(found => found.Text)];
        if (texts is not [])
        {
            throw new FormatException(string.Join(' ', texts));
        }
    }

    /// <summary>
    /// A model of the schema's target is not refused for categories without clear words. The schema asks about their order, all of its
    /// models go by that, and the model of the other event is the same one with opposite signs.
    /// </summary>
    private static IEnumerable<Diagnostic> UnclearEventsOf(Analysis analysis, StudyLabels labels)
    {
        var schema = analysis.Schema;
        var outcomes = analysis switch
        {
            TargetRegression => [analysis.Scope.Bind(schema.Fields[schema.Target!.Value].Name)],
            GlmAnalysis model => [model.Outcome],
            ValidationAnalysis { TakesModelsEvent: true } => [],
            _ => analysis.Events,
        };
        bool isSurvival = analysis.Survival is not null;
        bool fitsModel = !isSurvival && analysis.Question is { Score: null, Fitted: null };
        foreach (var outcome in outcomes)
        {
            bool followsSchema = fitsModel && outcome.UnchangedField == schema.Target && labels.NotesOf(outcome)?.Event is null;
            if (!followsSchema && BinaryOutcome.DoubtAbout(outcome, schema, labels, followsWords: isSurvival) is { } doubt)
            {
                yield return doubt;
            }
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
        return ofEvents.Concat(ofMethod);
    }
}
