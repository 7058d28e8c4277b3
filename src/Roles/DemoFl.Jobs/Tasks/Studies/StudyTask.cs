using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>A question about a cohort, answered by an <see cref="Analysis"/>.</summary>
internal abstract class StudyTask : QueryTask
{
    public override IReadOnlyList<string> SharedKeys =>
        [.. base.SharedKeys, .. CohortKeys.Settings.Select(setting => setting.Key), StudyKeys.IndependentRows.Key, .. WeightingKeys];

    public override bool CanSettle => true;

    public override IEnumerable<PartyHandler> Handlers => [HandlerFor(isStrict: false), HandlerFor(isStrict: true)];

    protected static string[] WeightingKeys => [StudyKeys.Propensity.Key, StudyKeys.MaxWeight.Key, StudyKeys.Estimand.Key];

    /// <summary>Selects the analysis.</summary>
    protected virtual string Method => Name;

    public virtual StudyQuestion QuestionOf(JobValues values)
    {
        string schema = values.ReadSchema(values.Schema).ToJson();
        bool isStrict = values.Level() == ProtectionLevel.Strict;
        int minRows = values.Get(TreeKeys.MinRows);
        return new StudyQuestion(Method, schema, isStrict, minRows)
        {
            Where = values.TextOf(CohortKeys.Where),
            Derive = values.TextOf(CohortKeys.Derive),
            Complete = values.TextOf(CohortKeys.Complete),
            Formula = values.TextOf(StudyKeys.Formula),
            Family = values.TextOf(StudyKeys.Family),
            Weights = values.TextOf(StudyKeys.Weights),
            Robust = values.Get(StudyKeys.Robust),
            IndependentRows = values.Get(StudyKeys.IndependentRows),
            Columns = values.TextOf(StudyKeys.Columns),
            By = values.TextOf(StudyKeys.By),
            Step = values.TextOf(StudyKeys.Step),
            Times = values.TextOf(StudyKeys.Times),
            HazardRatio = values.Get(StudyKeys.HazardRatio),
            Competing = values.TextOf(StudyKeys.Competing),
            Censoring = values.TextOf(StudyKeys.Censoring),
            Rmean = values.TextOf(StudyKeys.Rmean),
            At = values.TextOf(StudyKeys.At),
            Periods = values.TextOf(StudyKeys.Periods),
            Imputations = values.Get(StudyKeys.Imputations) is > 0 and int imputations ? imputations : null,
            Impute = values.TextOf(StudyKeys.Impute),
            PhTest = values.TextOf(StudyKeys.PhTest),
            Propensity = values.TextOf(StudyKeys.Propensity),
            MaxWeight = values.TextOf(StudyKeys.MaxWeight),
            Estimand = values.TextOf(StudyKeys.Estimand) is Propensity.Att ? Propensity.Att : null,
        };
    }

    /// <summary>Null unless the job sets k-min. Its default for a query is every party, since all must answer.</summary>
    public static int? NamedKMin(JobValues values) => values.IsGiven(AggregationKeys.KMin.Key) ? values.KMin : null;

    /// <summary>Refuses a question whose result would be wrong. A run that has begun goes on to the result that it was to have.</summary>
    /// <exception cref="FormatException">The question is refused.</exception>
    public static void Check(JobValues values, StudyQuestion question, ColumnNotes[] notes)
    {
        QuestionCheck.Require(question);
        if (!values.HasBegun)
        {
            QuestionCheck.RequireOfNewJob(question, notes);
        }
    }

    /// <summary>A project answers each question as a plan of its own, which the node rates and may approve.</summary>
    public override StudyPlan? PlanOf(JobValues values)
    {
        if (!values.IsInProject() || values.NamedLevel() is not null)
        {
            return null;
        }

        values = SubmittedExpressions.Apply(values);
        return PlanTask.PlanOf(values, [PlannedQuestion.Of(Name, SitesOf(values), QuestionOf(values))]);
    }

    public override Job Create(JobValues values)
    {
        if (PlanOf(values) is { } plan)
        {
            return PlanTask.JobOf(values, plan);
        }

        var question = QuestionOf(values);
        var notes = NotesOf(values);
        Check(values, question, notes);
        var run = new StudyRun(question, notes, NamedKMin(values)) { IsBySite = values.Get(SiteKeys.BySite) };
        return JobOf(values, run, run.Begin, SiteKeys.LongestAnswer(values, run.LongestAnswer), StudyRun.Rounds, Name);
    }

    /// <summary>The result of the job's one question, also if that was answered as a plan.</summary>
    public override TaskResult Result(string checkpoint)
    {
        byte[] content = File.ReadAllBytes(checkpoint);
        return StudySheets.ResultOf(PlanState.Find(content)?.OnlyQuestion ?? StudyState.In(content));
    }

    protected static ColumnNotes[] NotesOf(JobValues values) => [.. values.ReadSchema(values.Schema).Fields.Select(ColumnNotes.Of)];

    private PartyHandler HandlerFor(bool isStrict)
    {
        string subject = StudyQuestion.SubjectOf(Method, isStrict);
        return new PartyHandler(Name, subject, dataset => new StudyParty(dataset.LoggedSource, dataset.MinRows) { Owner = dataset.Owner });
    }
}
