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

    public override Task<FittedModel> FitAloneAsync(Study study) => FitAsync(study, _outcome.Oriented(study), withTests: false);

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
            return await TestAsync();
        }

        if (!model.Study.Rules.SkipsWeightedPhSums)
        {
            // Earlier releases ask for these sums, so the round stays although its result is dropped.
            await TestAsync();
        }

        model.Study.Diagnostics.Add(
            StudyCodes.PhTestOmitted.Of(
                "The test of proportional hazards is not shown, because it is not valid with weights. Set ph-test in the unweighted model."
            )
        );
        return model;

        Task<FittedModel> TestAsync() =>
            ProportionalHazards.AddAsync(model, transform, outcome, (rows, timeWeight) =>
                SumsOf(model.Study, rows, outcome, model.Fit, ofResiduals: false, timeWeight)
            );
    }

    private async Task<FittedModel> FitAsync(Study study, SurvivalOutcome outcome, bool withTests)
    {
        long events = (await outcome.CountEventsAsync(study, Tabulation.Of()))[0]!.Value;
        var design = await DesignAsync(study);
        bool dividesSites = Strata.Keys.Any();
        if (dividesSites)
        {
            await Strata.CountAsync(study, design.Columns.Length, rows => stratum => outcome.HasEvent(rows, stratum));
        }

        var model = await FitAsync(study, design, intercept: 0, withTests, (rows, fit, ofResiduals) =>
            SumsOf(study, rows, outcome, fit, ofResiduals)
        );
        return model with { Outcome = outcome.Event, Events = events };
    }

    protected override Func<StudyRows, int[], bool> InformativeStrata(Study study) => _outcome.Oriented(study).HasEvent;

    /// <summary>A coefficient that rests on one event shows the rank of its time, and so does whether the fit converges.</summary>
    protected override async Task RequireHiddenRowsAsync(Study study, DesignMatrix design)
    {
        var eventIndicator = _outcome.Oriented(study).Event;
        var columns = TestedColumnsOf(design);
        var round = new StudyRound.Counts(2 * columns.Length, IsExact: true, rows => EventsApart(rows, eventIndicator, columns))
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
            yield return rows.CountUnits(row => events[row] != 0 && valueAt(row) != 0, limit: 2);
            yield return rows.CountUnits(row => events[row] != 0 && valueAt(row) != 1, limit: 2);
        }
    }

    /// <summary>
    /// A site's <see cref="ModelAnalysis.ModelSums"/> of Efron's partial likelihood, added over its strata. For the test of proportional
    /// hazards, <paramref name="timeWeight"/> multiplies each event's terms by a function of its time.
    /// </summary>
    private LikelihoodSums SumsOf(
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
        double[] linearPredictor = OffsetsOf(rows);
        LikelihoodSums.AddTo(linearPredictor, fit.Coefficients, columns);

        var sums = new LikelihoodSums(columns.Length);
        double[] weights = WeightsOf(study, rows);
        double[] risks = EfronLikelihood.RisksOf(linearPredictor, weights);
        var clusters = ofResiduals && ClustersOf(rows) is { } ids ? new ClusterScores(ids, rows.Persons) : null;
        foreach (var (stratum, likelihood) in outcome.Likelihoods(rows, Strata, weights, linearPredictor, risks, columns))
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
                likelihood.Residuals((row, score) => clusters.Add(stratum?[row] ?? row, 1, score));
            }
        }

        sums = clusters?.Products(columns.Length) ?? sums;

        // A row that dominates the risk sets enters the sums once per event. A site with few events cannot stand out among the others.
        sums.Weights = RowWeights.Of(risks, rows.Persons) with { Rows = (int)ColumnMath.Sum(events) };
        return sums;
    }
}
