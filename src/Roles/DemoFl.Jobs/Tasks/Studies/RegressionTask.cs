using DemoFl.Analytics;
using DemoFl.Analytics.Migration;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>A generalised linear model: from a formula, or else a <see cref="TargetRegression"/>.</summary>
internal sealed class RegressionTask : StudyTask
{
    public override string Name => "regression";

    public override string Guide => "guides/regression.md";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [
        StudyKeys.Columns,
        StudyKeys.Family,
        StudyKeys.Formula,
        StudyKeys.Weights,
        StudyKeys.Robust,
        StudyKeys.IndependentRows,
        StudyKeys.Propensity,
        StudyKeys.MaxWeight,
        StudyKeys.Estimand,
        StudyKeys.Imputations,
        StudyKeys.Impute,
    ];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, SiteKeys.BySite.Key];

    public override IEnumerable<PartyHandler> Handlers =>
        base.Handlers.UnionBy(HandlersByLevel((_, dataset) => new StudyParty(dataset.LoggedSource, dataset.MinRows)), h => h.Subject);

    protected override string Method => GlmAnalysis.Name;

    public override string? Objection(JobValues values) =>
        values.TextOf(StudyKeys.Formula) is not null && values.TextOf(StudyKeys.Columns) is not null
            ? "formula and columns are both set. Leave columns out: the formula names the predictors."
            : null;

    public override StudyQuestion QuestionOf(JobValues values) =>
        base.QuestionOf(values) with
        {
            Formula = values.TextOf(StudyKeys.Formula) ?? FormulaOf(values),
            Columns = null,
        };

    public override Job Create(JobValues values)
    {
        JobSetting[] needFormula =
        [
            .. CohortKeys.Settings,
            StudyKeys.Formula,
            StudyKeys.Weights,
            StudyKeys.Propensity,
            StudyKeys.MaxWeight,
            StudyKeys.Impute,
        ];
        JobSetting<bool>[] flags = [StudyKeys.Robust, StudyKeys.IndependentRows, SiteKeys.BySite];
        bool hasFlag = flags.Any(values.Get) || values.Get(StudyKeys.Estimand) != Propensity.Ate;
        bool isExtended = values.Get(StudyKeys.Imputations) > 0 || GlmVariant.Find(values.TextOf(StudyKeys.Family)) is { IsPlain: false };
        if (hasFlag || isExtended || values.IsInProject() || needFormula.Any(setting => values.TextOf(setting.Key) is not null))
        {
            return base.Create(values);
        }

        var schema = values.ReadSchema(values.Schema);
        var columns = values.TextOf(StudyKeys.Columns) is { } list ? ColumnList.Names(schema, list) : null;
        RegressionFamily? family = Enum.TryParse(values.TextOf(StudyKeys.Family), ignoreCase: true, out RegressionFamily named)
            ? named
            : null;
        var level = values.NamedLevel();
        var question = TargetRegression.QuestionOf(schema, columns, family, values.Get(TreeKeys.MinRows));
        Check(values, question, NotesOf(values));
        var run = new StudyRun(question with { IsStrict = level != ProtectionLevel.Audited }, minSites: NamedKMin(values));
        var begin = FirstStates.OfRegression(question, level);
        var job = JobOf(values, run, begin, TargetRegression.LongestAnswer(question), TargetRegression.Rounds, Name);
        return QueryTexts.AsStored(job, values);
    }

    public override TaskResult Result(string checkpoint) =>
        FinishedQuery.Find(File.ReadAllBytes(checkpoint))?.Result ?? base.Result(checkpoint);

    /// <summary>The schema's target on the listed columns, or on all inputs.</summary>
    private static string FormulaOf(JobValues values)
    {
        var schema = values.ReadSchema(values.Schema);
        var inputs = values.TextOf(StudyKeys.Columns)?.Split(',', StringSplitOptions.TrimEntries)
            ?? schema.Inputs.Select(i => schema.Fields[i].Name);
        return schema.Target is { } target
            ? $"{Quoted(schema.Fields[target].Name)} ~ {string.Join(" + ", inputs.Select(Quoted))}"
            : throw new SettingsException("The schema has no target. Set formula, for example to 'died ~ age + sex'.");

        static string Quoted(string name) => name.All(char.IsAsciiLetter) ? name : $"`{name}`";
    }
}
