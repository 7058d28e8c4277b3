using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A score that the analyst writes as an expression.</summary>
internal sealed class PublishedScore : ScoreSource
{
    /// <summary>The values of the key score-type. The first is the default.</summary>
    public const string Prediction = "prediction",
        Link = "link",
        Points = "points";

    /// <summary>A probability of 0 or 1, or a count of 0, has no finite link, and counts as this far from it.</summary>
    private const double Least = 1e-12;

    private readonly RowExpression _score;
    private readonly string _type;

    public PublishedScore(Analysis analysis)
    {
        var question = analysis.Question;
        _score = analysis.Scope.Bind(question.Score!).RequireNumber();
        _type = question.ScoreType ?? Prediction;
        Outcome = ValidatedOutcome.Of(analysis.Scope, question.Outcome!, question.Family);
        if (_type == Points && !Outcome.HasEvents)
        {
            throw new ExpressionException(question.Outcome!, "points rank the risk of an event; a numeric outcome needs its prediction");
        }
    }

    public override ValidatedOutcome Outcome { get; }

    public string ScoreKey => _score.Key;

    public override IEnumerable<RowExpression> Variables => [.. Outcome.Variables, _score];

    public override IEnumerable<RowExpression> Covariates => [_score];

    public override IEnumerable<ValueRule> ValueRules =>
        (_type, Outcome.Family) switch
        {
            (Prediction, "binomial") => [.. base.ValueRules, ValueRule.Proportion(_score)],
            (Prediction, "poisson") => [.. base.ValueRules, ValueRule.NonNegative(_score)],
            _ => base.ValueRules,
        };

    public override IEnumerable<Products> Weights =>
        [
            new(
                [
                    [_score],
                    [Outcome.Value],
                ],
                [.. Variables]
            ),
        ];

    /// <summary>The linear predictor of a probability, count or number.</summary>
    public static double LinkOf(RegressionFamily family, double prediction) =>
        RowFit.EffectsOf(
            family,
            family == RegressionFamily.Gaussian
                ? prediction
                : Math.Clamp(prediction, Least, family == RegressionFamily.Binomial ? 1 - Least : double.MaxValue)
        );

    public override async Task<ScoredRows> ScoreAsync(Study study)
    {
        await study.LoggedWeights.DeclareAsync();
        var score =
            _type == Prediction && Outcome.Family is "binomial" or "poisson" ? study.SiteVariables.Define(_score.Name, Links) : _score;
        string title = $"Validation of {_score.Name} for {study.State.Question.Outcome}";
        return new ScoredRows(title, score, Outcome.Oriented(study), IsCalibrated: _type != Points);
    }

    private double[] Links(StudyRows rows)
    {
        double[] predictions = rows[_score];
        if (!Array.TrueForAll(predictions, value => value >= 0 && (value <= 1 || !Outcome.IsBinary)))
        {
            throw new NoAnswerException(
                $"the score is not always {(Outcome.IsBinary ? "a probability" : "a count")}; set score-type to {Link} or {Points}"
            );
        }

        return Array.ConvertAll(predictions, value => LinkOf(Outcome.Regression, value));
    }
}
