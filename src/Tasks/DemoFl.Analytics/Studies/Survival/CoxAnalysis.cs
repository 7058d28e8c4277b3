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

    /// <summary>The events after which a row stays at risk, for the model of Fine and Gray; otherwise empty.</summary>
    private readonly RowExpression[] _competing;

    private readonly FollowUpPeriods? _periods;

    public CoxAnalysis(StudyQuestion question)
        : base(question)
    {
        _outcome = SurvivalOutcome.Of(Scope, Formula.Response);
        _competing = CompetingRisks.EventsOf(this);
        _periods = FollowUpPeriods.Of(this);
        Times = TimesOf(question.Times);
        Settings = CovariateSettings.Of(this);
        if (Objection() is { } objection)
        {
            throw new ExpressionException(question.Formula!, objection);
        }
    }

    /// <summary>The covariates at which risks are estimated; empty for none.</summary>
    public CovariateSetting[] Settings { get; }

    /// <summary>The times at which the analyst wants those risks.</summary>
    public double[] Times { get; }

    /// <summary>Null if no effect changes over time.</summary>
    public FollowUpPeriods? Periods => _periods;

    /// <summary>Whether the settings leave no covariate as it was observed.</summary>
    public bool SetsAllCovariates
    {
        get
        {
            var read = Formula.Variables.Concat(Formula.Offsets).SelectMany(variable => variable.Fields);
            return !read.Except(Settings[0].Values.Select(set => set.Field)).Any();
        }
    }

    public override IEnumerable<RowExpression> Variables => [.. _outcome.Variables, .. _competing, .. Predictors];

    public override SurvivalOutcome Survival => _outcome;

    public override IEnumerable<RowExpression> Events => [_outcome.Event, .. _competing];

    /// <summary>Risks are compared only within a site's risk sets.</summary>
    public override bool PoolsWeights => false;

    /// <summary>A step of one event would be the inverse of a risk set's sum, and two of those would give a person's risk.</summary>
    public override bool PoolsSteps => Settings is not [];

    /// <summary>The curves of several times can be solved for the number of rows with each pattern of categories.</summary>
    public override bool ExposesPairs => Settings is not [] && !SetsAllCovariates;

    public override RowExpression Outcome => _outcome.Event;

    public override SiteStrata Strata => Formula.Groups.Strata ?? SiteStrata.Sites;

    public override IEnumerable<Products> Weights
    {
        get
        {
            RowExpression[][] ofPeriods = _periods is null
                ? []
                :
                [
                    [_periods.Period, _outcome.Event],
                ];
            var further = _competing.Chunk(1).Concat(ofPeriods).Select(term => new Products([term], [.. Variables]));
            return base.Weights.Concat(further);
        }
    }

    public override long MaxValues
    {
        get
        {
            int periods = _periods?.Labels.Length ?? 1;
            int width = (int)Math.Min(DesignMatrix.CellsOf(Formula), DesignMatrix.MaxColumns);
            long ofRisks = StandardisedRisks.MaxValuesOf(Settings.Length, Times.Length, width);
            long ofCurves = Settings is [] ? 0 : Math.Max(ofRisks, PooledCurves.MaxValuesOf(Question, groups: 1, causes: 1));
            long ofFurther = Math.Max(ofCurves, base.MaxValues * periods * periods);
            return Math.Max(base.MaxValues, Math.Min(PooledSums.MaxValues, ofFurther));
        }
    }

    protected override bool AdjustsForClusters => false;

    /// <summary>The weights of a subdistribution hazard make the partial likelihood a pseudo-likelihood.</summary>
    protected override bool IsRobust => base.IsRobust || _competing is not [];

    protected override bool HasLikelihoodTests => base.HasLikelihoodTests && _competing is [];

    public override Task<FittedModel> FitAloneAsync(Study study)
    {
        var outcome = _outcome.Oriented(study);
        return FitAsync(study, outcome, withTests: false);
    }

    public override async Task<DesignMatrix> CheckedDesignAsync(Study study) => (await DesignAsync(study, _outcome.Oriented(study))).Design;

    /// <summary>Chooses the steps of the curves of risk.</summary>
    public override async Task BeginAsync(Study study)
    {
        if (Settings is not [])
        {
            var outcome = _outcome.Oriented(study);
            await outcome.CountEventsAsync(study, Tabulation.Of());
            var grid = await TimeGrid.OfAsync(study, outcome.Time, step: null, Times);
            await new PooledCurves(study, [outcome], by: null, grid).DeclareStepsAsync(Times, StandardisedRisks.MaxSteps);
        }
    }

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        var outcome = CompetingRisks.Subdistribution([.. Events.Select(cause => (_outcome with { Event = cause }).Oriented(study))]);
        var model = await FitAsync(study, outcome, HasLikelihoodTests);
        string title = _competing is [] ? "Cox regression" : "Fine-Gray regression";
        string entry = outcome.Start is null ? "" : "delayed entry and ";
        model = model with { Methods = [$"{title} was stratified by {Strata.Name}, with {entry}Efron's method for ties"] };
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

        if (_competing is not [])
        {
            string causes = Prose.List(_competing.Select(cause => cause.Name));
            string weighting =
                $"Rows stayed at risk after a competing event ({causes}), weighted by the probability of remaining uncensored at their "
                + $"{Strata.Name}";
            model = model with
            {
                Methods = [.. model.Methods, weighting],
                Remarks = [.. model.Remarks, $"{weighting}. Errors are robust."],
            };
        }

        model = model with
        {
            Ratio = _competing is [] ? "hazard ratio" : "subdistribution hazard ratio",
            Event = BinaryOutcome.EventOf(outcome.Event),
            Periods = _periods,
            Risks = Settings is [] ? null : await new StandardisedRisks(this, model, outcome, study.CurveEdges.Times).RunAsync(),
        };
        long events = model.Events!.Value;
        string summary = $"{events:N0} events. Stratified by {Strata.Name}, with Efron's method for ties.";
        return model.ToFindings(title, new JsonObject { ["events"] = events }, summary);
    }

    /// <summary>A site's baseline hazards and score residuals.</summary>
    public SiteRisks RisksAt(FittedModel model, StudyRows rows, SurvivalOutcome outcome)
    {
        double[][] columns = model.Fit.ValuesAt(rows);
        double[] predictor = PredictorOf(rows, model.Fit, columns);
        double shift = ColumnMath.Max(predictor);
        double[] weights = CaseWeights(model.Study, rows);
        double[] risks = EfronLikelihood.RisksOf(predictor, weights);
        double[][] scores = BlockProducts.Matrix(columns.Length, rows.Count);
        List<(int[], BaselineHazard)> strata = [];
        foreach (var (stratum, likelihood) in outcome.Likelihoods(rows, Strata, weights, predictor, risks, columns))
        {
            int[] own = stratum ?? [.. Enumerable.Range(0, rows.Count)];
            strata.Add((own, likelihood.Baseline()));
            likelihood.Residuals(Keep);

            void Keep(int row, double[] score)
            {
                for (int i = 0; i < score.Length; i++)
                {
                    scores[i][own[row]] = score[i];
                }
            }
        }

        return new SiteRisks([.. strata], weights, scores, shift);
    }

    /// <summary>The columns of some rows, and their hazards relative to those of a linear predictor.</summary>
    public SetCovariates CovariatesAt(FittedModel model, StudyRows rows, double shift)
    {
        double[][] columns = model.Fit.ValuesAt(rows);
        return new SetCovariates(columns, Array.ConvertAll(PredictorOf(rows, model.Fit, columns), value => Math.Exp(value - shift)));
    }

    private string? Objection()
    {
        bool isExtended = _competing is not [] || _periods is not null || Settings is not [];
        return Question switch
        {
            _ when Formula.Groups.Random is not null => "a Cox model takes no random intercept; use cluster() or strata()",
            { IsStrict: true } when isExtended => "competing, periods and at need a project, a plan, or level audited",
            { Task: not Name } when isExtended => "only the task cox takes tt()",
            { At: null, Times: not null } => "times are those of a model's risks; set at to the covariates, such as arm",
            { PhTest: not null } when _competing is not [] || _periods is not null || Question.Imputations is not null =>
                "ph-test takes no competing events, periods or imputations; ask for it in a question without them",
            { Competing: not null } when _outcome.Start is not null => "the Fine-Gray model takes no delayed entry",
            { At: not null } when _outcome.Start is not null || Formula.Groups.Cluster is not null || _periods is not null =>
                "risks need one row for each person, from time 0, and effects that do not change; leave at out",
            _ => null,
        };
    }

    private double[] PredictorOf(StudyRows rows, NewtonFit fit, double[][] columns)
    {
        double[] predictor = SumOffsets(rows);
        LikelihoodSums.AddTo(predictor, fit.Coefficients, columns);
        return predictor;
    }

    /// <summary>The test's variance takes a weight of w as w independent rows, so that its statistic grows with the weights.</summary>
    private async Task<FittedModel> WithHazardsTestAsync(FittedModel model, string transform, SurvivalOutcome outcome)
    {
        if (!IsWeighted)
        {
            return await ProportionalHazards.AddAsync(model, transform, outcome, (rows, timeWeight) =>
                SiteSums(model.Study, rows, (model.Design, outcome), model.Fit, ofResiduals: false, timeWeight)
            );
        }

        model.Study.Diagnostics.Add(
            StudyCodes.PhTestOmitted.Of(
                "The test of proportional hazards is not shown, because it is not valid with weights. Set ph-test in the unweighted model."
            )
        );
        return model;
    }

    /// <summary>The design with its periods, and the number of events.</summary>
    private async Task<(DesignMatrix Design, long Events)> DesignAsync(Study study, SurvivalOutcome outcome)
    {
        long?[] counted = await outcome.CountEventsAsync(study, Tabulation.Of());
        long events = counted[0]!.Value;
        var design = await DesignAsync(study);
        if (_periods is not null)
        {
            await _periods.RequireEventsAsync(study, outcome);
            design = new DesignMatrix(design, _periods.Labels);
            design.RequireRows(study);
        }

        bool dividesSites = Strata.Keys.Any();
        if (dividesSites)
        {
            int slopes = design.Columns.Length;
            await Strata.CountAsync(study, slopes, rows => stratum => outcome.HasEvent(rows, stratum));
        }

        return (design, events);
    }

    private async Task<FittedModel> FitAsync(Study study, SurvivalOutcome outcome, bool withTests)
    {
        var (design, events) = await DesignAsync(study, outcome);
        var model = await FitAsync(study, design, intercept: 0, withTests, SumsAtSite);
        return model with { Outcome = outcome.Event, Events = events };

        LikelihoodSums SumsAtSite(StudyRows rows, NewtonFit fit, bool ofResiduals) =>
            SiteSums(study, rows, (design, outcome), fit, ofResiduals);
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
    /// A site's <see cref="ModelAnalysis.ModelSums"/> of Efron's partial likelihood, added over its periods and strata. For the test of
    /// proportional hazards, <paramref name="timeWeight"/> multiplies each event's terms by a function of its time.
    /// </summary>
    private LikelihoodSums SiteSums(
        Study study,
        StudyRows rows,
        (DesignMatrix Design, SurvivalOutcome Outcome) model,
        NewtonFit fit,
        bool ofResiduals,
        Func<double, double>? timeWeight = null
    )
    {
        var sums = new LikelihoodSums(fit.Columns.Length);
        double[] weights = CaseWeights(study, rows);
        var clusters = ofResiduals ? ClustersOf(rows) : null;
        List<RowWeights> shares = [];
        foreach (var (period, outcome) in (_periods?.OutcomesOf(model.Outcome) ?? [model.Outcome]).Index())
        {
            double[][] values = Array.ConvertAll(fit.Columns, column => ValuesIn(period, column));
            double[][] columns = fit.Basis?.Of(values) ?? values;
            double[] predictor = PredictorOf(rows, fit, columns);
            double[] risks = EfronLikelihood.RisksOf(predictor, weights);
            foreach (var (stratum, likelihood) in outcome.Likelihoods(rows, Strata, weights, predictor, risks, columns))
            {
                Add(stratum, likelihood);
            }

            // A row that dominates the risk sets enters the sums once per event. A site with few events cannot stand out among the others.
            int eventCount = (int)ColumnMath.Sum(outcome.ValuesOf(rows).Events);
            shares.Add(RowWeights.Of(risks, rows.Persons) with { Rows = eventCount });
        }

        sums = clusters?.Products(fit.Columns.Length) ?? sums;
        sums.Weights = shares.MaxBy(share => share.AreDominated(study.MinRows));
        return sums;

        double[] ValuesIn(int period, RowExpression column) =>
            (model.Design.PeriodOf(column) ?? period) == period ? rows[column] : new double[rows.Count];

        void Add(int[]? stratum, EfronLikelihood likelihood)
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
    }

    /// <summary>Without clusters, a row's periods still belong together. Null if each row has one score of its own.</summary>
    private ClusterScores? ClustersOf(StudyRows rows)
    {
        double[]? ofPeriods = _periods is null ? null : Array.ConvertAll(rows.Used, row => (double)row);
        return (ClusterIds(rows) ?? ofPeriods) is { } ids ? new ClusterScores(ids, rows.Persons) : null;
    }
}
