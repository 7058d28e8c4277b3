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

    /// <summary>The outcome in the schema's order of categories. Sums use <see cref="SurvivalOutcome.Oriented"/> of it.</summary>
    private readonly SurvivalOutcome _outcome;

    public CoxAnalysis(StudyQuestion question)
        : base(question)
    {
        _outcome = SurvivalOutcome.Of(Scope, Formula.Response);
        if (Formula.Groups.Random is not null)
        {
            throw new ExpressionException(question.Formula!, "a Cox model takes no random intercept; use cluster() or strata()");
        }
    }

    public override IEnumerable<RowExpression> Variables => [.. _outcome.Variables, .. Predictors];

    public override SurvivalOutcome Survival => _outcome;

    /// <summary>Risks are compared only within a site's risk sets.</summary>
    public override bool PoolsWeights => false;

    public override RowExpression Outcome => _outcome.Event;

    public override SiteStrata Strata => Formula.Groups.Strata ?? SiteStrata.Sites;

    protected override bool AdjustsForClusters => false;

    public override Task<FittedModel> FitAloneAsync(Study study)
    {
        var outcome = _outcome.Oriented(study);
        return FitAsync(study, outcome, withTests: false);
    }

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        var outcome = _outcome.Oriented(study);
        var model = await FitAsync(study, outcome, HasLikelihoodTests);
        string entry = outcome.Start is null ? "" : "delayed entry and ";
        model = model with { Methods = [$"Cox regression was stratified by {Strata.Name}, with {entry}Efron's method for ties"] };
        model = await WithHeterogeneityAsync(model);
        if (Question.PhTest is { } transform)
        {
            model = await WithHazardsTestAsync(model, transform, outcome);
        }

        if (outcome.Start is not null)
        {
            // At level strict, noise hides a few such rows from the warning.
            model = model with { Remarks = [.. model.Remarks, "Any row whose entry equals its exit counts as missing."] };
        }

        model = model with { Ratio = "hazard ratio", Event = BinaryOutcome.EventOf(outcome.Event) };
        long events = model.Events!.Value;
        string summary = $"{events:N0} events. Stratified by {Strata.Name}, with Efron's method for ties.";
        return model.ToFindings("Cox regression", new JsonObject { ["events"] = events }, summary);
    }

    /// <summary>The test's variance takes a weight of w as w independent rows, so that its statistic grows with the weights.</summary>
    private async Task<FittedModel> WithHazardsTestAsync(FittedModel model, string transform, SurvivalOutcome outcome)
    {
        if (!IsWeighted)
        {
            return await ProportionalHazards.AddAsync(model, transform, outcome, (rows, timeWeight) =>
                SiteSums(model.Study, rows, outcome, model.Fit, ofResiduals: false, timeWeight)
            );
        }

        model.Study.Diagnostics.Add(
            StudyCodes.PhTestOmitted.Of(
                "The test of proportional hazards is not shown, because it is not valid with weights. Set ph-test in the unweighted model."
            )
        );
        return model;
    }

    private async Task<FittedModel> FitAsync(Study study, SurvivalOutcome outcome, bool withTests)
    {
        long?[] counted = await outcome.CountEventsAsync(study, Tabulation.Of());
        long events = counted[0]!.Value;
        var design = await DesignAsync(study);
        bool dividesSites = Strata.Keys.Any();
        if (dividesSites)
        {
            int slopes = design.Columns.Length;
            await Strata.CountAsync(study, slopes, rows => stratum => outcome.HasEvent(rows, stratum));
        }

        var model = await FitAsync(study, design, intercept: 0, withTests, SumsAtSite);
        return model with { Outcome = outcome.Event, Events = events };

        LikelihoodSums SumsAtSite(StudyRows rows, NewtonFit fit, bool ofResiduals) => SiteSums(study, rows, outcome, fit, ofResiduals);
    }

    protected override Func<StudyRows, int[], bool> InformativeStrata(Study study)
    {
        var outcome = _outcome.Oriented(study);
        return outcome.HasEvent;
    }

    /// <summary>A coefficient that rests on one event shows the rank of its time, and so does whether the fit converges.</summary>
    protected override async Task RequireHiddenRowsAsync(Study study, DesignMatrix design)
    {
        var eventIndicator = _outcome.Oriented(study).Event;
        var columns = TestedColumnsOf(design);
        int words = 2 * columns.Length;
        var round = new StudyRound.Counts(words, IsExact: true, rows => EventsApart(rows, eventIndicator, columns))
        {
            Redact = counts => Array.ConvertAll(counts, n => n == 1 ? 1L : 0),
        };
        double[] isSingleEvent = await study.Sums.AskAsync(round);
        int first = Array.IndexOf(isSingleEvent, 1.0);
        if (first >= 0)
        {
            var column = columns[first / 2];
            await study.Sums.RequireApprovalAsync(
                $"'{column.Name}' singles out an event, whose time the model would expose; leave it out or merge categories"
            );
        }
    }

    /// <summary>The columns that must not single out an event.</summary>
    public static RowExpression[] TestedColumnsOf(DesignMatrix design) =>
        [.. design.Variables.SelectMany(DesignMatrix.IndicatorsOf), .. design.Columns];

    /// <summary>Two counts up to 2 for each column: the events at which it is not 0, and those at which it is not 1.</summary>
    public static IEnumerable<long> EventsApart(StudyRows rows, RowExpression eventIndicator, RowExpression[] columns)
    {
        double[] events = rows[eventIndicator];
        foreach (var column in columns)
        {
            var valueAt = rows.ReaderOf(column);
            yield return rows.CountUnits(EventsUnlike(0), limit: 2);
            yield return rows.CountUnits(EventsUnlike(1), limit: 2);

            Func<int, bool> EventsUnlike(double value) => row => events[row] != 0 && valueAt(row) != value;
        }
    }

    /// <summary>
    /// A site's <see cref="ModelAnalysis.ModelSums"/> of Efron's partial likelihood, added over its strata. For the test of proportional
    /// hazards, <paramref name="timeWeight"/> multiplies each event's terms by a function of its time.
    /// </summary>
    private LikelihoodSums SiteSums(
        Study study,
        StudyRows rows,
        SurvivalOutcome outcome,
        NewtonFit fit,
        bool ofResiduals,
        Func<double, double>? timeWeight = null
    )
    {
        var (_, events) = outcome.ValuesOf(rows);
        double[][] columns = fit.ValuesAt(rows);
        double[] linearPredictor = SumOffsets(rows);
        LikelihoodSums.AddTo(linearPredictor, fit.Coefficients, columns);

        var sums = new LikelihoodSums(columns.Length);
        double[] weights = CaseWeights(study, rows);
        double[] risks = EfronLikelihood.RisksOf(linearPredictor, weights);
        double[]? clusterIds = ofResiduals ? ClusterIds(rows) : null;
        var clusters = clusterIds is null ? null : new ClusterScores(clusterIds, rows.Persons);
        var byStratum = outcome.Likelihoods(rows, Strata, weights, linearPredictor, risks, columns);
        foreach (var (stratum, likelihood) in byStratum)
        {
            if (!ofResiduals)
            {
                LikelihoodSums.AddTo(sums.Values, 1, likelihood.Sums(timeWeight).Values);
            }
            else if (clusters is null)
            {
                likelihood.Residuals((_, score) => sums.AddOuter(1, score));
            }
            else
            {
                likelihood.Residuals(
                    (rowInStratum, score) =>
                    {
                        int row = stratum?[rowInStratum] ?? rowInStratum;
                        clusters.Add(row, 1, score);
                    }
                );
            }
        }

        sums = clusters?.Products(columns.Length) ?? sums;

        // A row that dominates the risk sets enters the sums once per event. A site with few events cannot stand out among the others.
        int eventCount = (int)ColumnMath.Sum(events);
        sums.Weights = RowWeights.Of(risks, rows.Persons) with { Rows = eventCount };
        return sums;
    }
}
