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

    protected override RowExpression Outcome => _outcome.Event;

    public override RowExpression SortedBy => _outcome.Time;

    /// <summary>Risks are compared only within a site's risk sets.</summary>
    public override bool PoolsWeights => false;

    public override async Task<TaskResult> RunAsync(Study study)
    {
        var outcome = _outcome.Oriented(study);
        long events = (await outcome.CountEventsAsync(study, Tabulation.Of()))[0]!.Value;
        var design = await DesignAsync(study, hasBaseline: true);
        var model = await FitAsync(study, design, intercept: 0, (rows, fit, ofResiduals) => SumsOf(rows, outcome, fit, ofResiduals));
        return (model with { Ratio = "hazard ratio", Event = BinaryOutcome.EventOf(outcome.Event) }).ToResult(
            "Cox regression",
            new JsonObject { ["events"] = events },
            $"{events:N0} events. Stratified by site, with Efron's method for ties."
        );
    }

    private LikelihoodSums SumsOf(StudyRows rows, SurvivalOutcome outcome, NewtonFit fit, bool ofResiduals)
    {
        var ((times, events), columns, predictor) = (outcome.ValuesOf(rows), fit.ValuesAt(rows), OffsetsOf(rows));
        foreach (var (column, coefficient) in columns.Zip(fit.Coefficients))
        {
            LikelihoodSums.AddTo(predictor, coefficient, column);
        }

        LikelihoodSums.AddTo(predictor, -predictor.DefaultIfEmpty().Max(), rows[RowExpression.One]);
        var stratum = new EfronLikelihood(times, events, WeightsOf(rows), predictor, columns);
        var sums = ofResiduals ? stratum.Residuals() : stratum.Sums();

        // A row that dominates the risk sets enters the sums once per event. A site with few events cannot stand out among the others.
        sums.Weights = RowWeights.Of(stratum.Risks) with { Rows = (int)events.Sum() };
        return sums;
    }
}
