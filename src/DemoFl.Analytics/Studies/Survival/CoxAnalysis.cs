using System.Text.Json.Nodes;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Cox regression, stratified by site: each site sums its own score and information, and no risk set leaves it. An unstratified model
/// would need sums per event time, whose differences are single patients.
/// </summary>
internal sealed class CoxAnalysis : ModelAnalysis
{
    public const string Name = "cox";

    private readonly SurvivalOutcome _outcome;

    public CoxAnalysis(StudyQuestion question)
        : base(question) => _outcome = SurvivalOutcome.Of(Scope, Formula.Response);

    public override IEnumerable<RowExpression> Variables => [_outcome.Time, _outcome.Event, .. Formula.Variables, .. Multipliers];

    public override RowExpression SortedBy => _outcome.Time;

    public override async Task<TaskResult> RunAsync(Study study)
    {
        long events = (await _outcome.CountEventsAsync(study, Tabulation.Of()))[0];
        var model = await FitAsync(study, await DesignMatrix.OfAsync(study, Formula, hasBaseline: true), intercept: 0);
        string method = $"{events:N0} events ({BinaryOutcome.EventOf(_outcome.Event)}). Stratified by site, with Efron's method for ties.";
        return (model with { Ratio = "hazard ratio" }).ToResult("Cox regression", new JsonObject { ["events"] = events }, method);
    }

    protected override LikelihoodSums? SumsOf(StudyRows rows, NewtonFit fit, bool ofResiduals)
    {
        var (times, events) = _outcome.ValuesOf(rows);
        double[] predictor = PredictorOf(rows, fit);
        LikelihoodSums.AddTo(predictor, -predictor.DefaultIfEmpty().Max(), rows[RowExpression.One]);
        var stratum = new EfronLikelihood(times, events, WeightsOf(rows), predictor, Array.ConvertAll(fit.Columns, column => rows[column]));
        return IsDominated(rows.Count, Question.MinRows, stratum.Risks.DefaultIfEmpty().Max(), stratum.Risks.Sum()) ? null
            : ofResiduals ? stratum.Residuals()
            : stratum.Sums();
    }
}
