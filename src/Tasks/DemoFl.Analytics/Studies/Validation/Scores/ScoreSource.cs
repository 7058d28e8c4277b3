using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The origin of the score that is validated. Its members are those of <see cref="Analysis"/>.</summary>
internal abstract class ScoreSource
{
    public abstract ValidatedOutcome Outcome { get; }

    public abstract IEnumerable<RowExpression> Variables { get; }

    /// <summary>The variables from which the score is computed.</summary>
    public abstract IEnumerable<RowExpression> Covariates { get; }

    public virtual IEnumerable<RowExpression> Required => Variables;

    public virtual IEnumerable<ValueRule> ValueRules =>
        Outcome switch
        {
            { HasEvents: true } => [ValueRule.Binary(Outcome.Value)],
            { Family: "poisson" } => [ValueRule.NonNegative(Outcome.Value)],
            _ => [],
        };

    public abstract IEnumerable<Products> Weights { get; }

    public virtual RowExpression? Unit => null;

    /// <summary>The most numbers of a round that makes the score.</summary>
    public virtual long MaxValues => 0;

    /// <exception cref="FormatException">The question's keys contradict each other, or do not fit the schema.</exception>
    public static ScoreSource Of(Analysis analysis) =>
        analysis.Question switch
        {
            { Score: null, ScoreType: not null } => throw new FormatException("score-type is set, and score is not. Leave it out."),
            { Formula: null, Folds: not null } => throw new FormatException("folds is set, and formula is not. Leave it out."),
            { Formula: not null, Outcome: not null } => throw new FormatException(
                "formula and outcome are both set. Leave outcome out: the formula names it."
            ),
            { Fitted: not null, Family: not (null or "auto") } => throw new FormatException(
                "fitted and family are both set. Leave family out: the model has one."
            ),
            { Fitted: { } file, Score: null, Formula: null } => new FittedScore(analysis, file),
            { Fitted: null, Score: not null, Formula: null, Outcome: null } => throw new FormatException(
                "score is set, and outcome is not. Set it to a column, or to Surv(time, event)."
            ),
            { Fitted: null, Score: not null, Formula: null } => new PublishedScore(analysis),
            { Fitted: null, Score: null, Formula: not null } => new CrossValidation(analysis),
            _ => throw new FormatException(
                "Task validate needs exactly one of fitted (a model's file), score (an expression) and formula (to cross-validate)."
            ),
        };

    /// <summary>Declares the question's weights, and makes the score.</summary>
    public abstract Task<ScoredRows> ScoreAsync(Study study);
}

/// <summary>A score with its outcome.</summary>
/// <param name="Title">The result's title.</param>
/// <param name="Score">The linear predictor: log odds, a log count, a log relative hazard, or the predicted number. Or else points.</param>
/// <param name="Outcome">The outcome.</param>
/// <param name="IsCalibrated">False if the score only ranks rows.</param>
internal sealed record ScoredRows(string Title, RowExpression Score, ValidatedOutcome Outcome, bool IsCalibrated)
{
    public string[] Notes { get; init; } = [];

    /// <inheritdoc cref="TaskResult.Model"/>
    public string Model { get; init; } = "";

    /// <summary>A site's predictions on the outcome's scale.</summary>
    public double[] PredictionsAt(StudyRows rows) => Array.ConvertAll(rows[Score], score => FormulaPredictor.MeanOf(Outcome.Family, score));
}
