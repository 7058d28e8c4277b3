using DemoFl.Analytics.Studies;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The validation of a finished job's model or a published score, or the cross-validation of a formula.</summary>
internal sealed class ValidateTask : StudyTask
{
    public static readonly JobSetting<string> Fitted = JobSetting.Text(
        "fitted",
        QueryKey.None,
        "none, FILE",
        "the model to validate: a formula's result-model.json, the model.json of trees, or a safetensors file of a model with a schema",
        text => (text == QueryKey.None ? text : HomePath.Locate(text), text)
    ) with
    {
        IsInIdentity = false,
    };

    private static readonly JobSetting<string> Score = QueryKey.Expression(
        "score",
        "EXPRESSION",
        "a published score to validate, such as -5 + 0.04 * age + 0.7 * smoker"
    );
    private static readonly JobSetting<string> ScoreType = QueryKey.Choice(
        "score-type",
        "prediction: a probability, a number, or for survival a prognostic index; link: log odds or a log count; points: a ranking",
        PublishedScore.Prediction,
        PublishedScore.Link,
        PublishedScore.Points
    );
    private static readonly JobSetting<string> Outcome = QueryKey.Expression(
        "outcome",
        "COLUMN, EXPRESSION or Surv(TIME, EVENT)",
        "the outcome of a score; none for a fitted model's own"
    );
    private static readonly JobSetting<int> Folds = QueryKey.Integer(
        "folds",
        CrossValidation.DefaultFolds,
        2,
        CrossValidation.MaxFolds,
        "the folds in which a formula is cross-validated"
    );

    public override string Name => ValidationAnalysis.Name;

    public override string Guide => "guides/validation.md";

    public override IReadOnlyList<JobSetting> Settings { get; } = [Fitted, Score, ScoreType, Outcome, Folds];

    public override IReadOnlyList<string> SharedKeys =>
        [.. base.SharedKeys.Except([.. WeightingKeys, Fitted.Key]), StudyKeys.Formula.Key, StudyKeys.Family.Key, SiteKeys.BySite.Key];

    public override IReadOnlyList<string> KeysInState => [.. base.KeysInState, Fitted.Key];

    public override IEnumerable<PartyHandler> Handlers =>
        HandlersByLevel(
            (_, dataset) => new StudyParty(dataset.LoggedSource, dataset.MinRows) { Runner = FittedFile.Run, Owner = dataset.Owner }
        );

    public override StudyQuestion QuestionOf(JobValues values) =>
        base.QuestionOf(values) with
        {
            Fitted = values.TextOf(Fitted) is null ? null : FittedFile.Read(values.Get(Fitted)),
            Score = values.TextOf(Score),
            ScoreType = values.FirstChanged(ScoreType.Key) is null ? null : values.TextOf(ScoreType),
            Outcome = values.TextOf(Outcome),
            Folds = (values.TextOf(StudyKeys.Formula) ?? values.FirstChanged(Folds.Key)) is null ? null : values.Get(Folds),
        };
}
