using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Kaplan-Meier curves on a public time grid, or cumulative incidence under competing risks, and the log-rank test.</summary>
internal sealed class SurvivalAnalysis : Analysis
{
    public const string Name = "survival";

    public const int MaxTimes = 100;

    private readonly SurvivalOutcome _outcome;
    private readonly RowExpression[] _by;
    private readonly RowExpression[] _competing;
    private readonly FactorReference? _reference;
    private readonly double? _step;
    private readonly double[] _times;

    /// <summary>The horizon of the restricted mean, or null.</summary>
    private readonly double? _rmean;

    public SurvivalAnalysis(StudyQuestion question)
        : base(question)
    {
        var formula = new ModelFormula(Scope, question.Formula);
        _outcome = SurvivalOutcome.Of(Scope, formula.Response);
        TestStrata = formula.Groups.Strata ?? SiteStrata.Sites;
        if (formula is not { Variables.Length: <= 1, Offsets: [], TimeVarying.Count: 0, Groups: { Random: null, Cluster: null } })
        {
            throw new ExpressionException(
                question.Formula!,
                "curves take one grouping variable, or 1 for none, and strata() for their test; the task cox takes more"
            );
        }

        _by = Array.ConvertAll(formula.Variables, by => by.RequireGroups());
        if (question.Step is { } step)
        {
            _step = Scope.Constant(ExpressionParser.Parse(step));
            if (_step is not (> 0 and < 1e100))
            {
                throw new ExpressionException(step, "the step must be a positive time");
            }
        }

        _times = TimesOf(question.Times);
        _rmean = TimesOf(question.Rmean) switch
        {
            [] => null,
            [> 0 and var horizon] => horizon,
            _ => throw new ExpressionException(question.Rmean!, "rmean is one time after 0"),
        };
        _reference = _by.Select(formula.ReferenceOf).SingleOrDefault();
        _competing = CompetingRisks.EventsOf(this);
        if (Objection() is { } objection)
        {
            throw new ExpressionException(question.Formula!, objection);
        }
    }

    /// <summary>The strata of the log-rank test. The curves pool them.</summary>
    public SiteStrata TestStrata { get; }

    public override IEnumerable<RowExpression> Variables => [.. _outcome.Variables, .. _competing, .. _by, .. TestStrata.Keys];

    /// <summary>Exact curves with delayed entry would also show each row's entry.</summary>
    public override bool PoolsSteps => !Question.IsStrict && (Question.ExactCurves == false || _outcome.Start is not null);

    public override SurvivalOutcome Survival => _outcome;

    public override IEnumerable<RowExpression> Events =>
        Causes.Prepend(CompetingRisks.AnyOf([.. Causes.Select(cause => _outcome with { Event = cause })]).Event);

    public override IEnumerable<RowExpression> Compared => _by;

    public override IEnumerable<RowExpression> Groupings => base.Groupings.Union(_by);

    /// <summary>Separate sets, since no pooled test covers the groups and the events together.</summary>
    public override IEnumerable<Products> Weights => CountedTerms.Select(term => new Products([term], [.. Variables]));

    private IEnumerable<RowExpression[]> CountedTerms => [_by, .. Causes.Concat(TestStrata.Factors).Chunk(1), .. Overlaps];

    private IEnumerable<RowExpression> Causes => _competing.Prepend(_outcome.Event);

    /// <summary>A cause counts only rows without an earlier one, so beside its own curve it shows the rows that have both.</summary>
    private IEnumerable<RowExpression[]> Overlaps => _competing.Select((_, i) => Causes.Take(i + 2).ToArray());

    /// <summary>A count needs one word, and not the six of a real number, so <see cref="TimeGrid"/> has room for more intervals.</summary>
    public override long MaxValues
    {
        get
        {
            int groups = Tabulation.Of(_by).Labels.Length;
            long ofPooled = PoolsSteps ? PooledCurves.MaxValuesOf(Question, groups, Causes.Count()) : 0;
            return Math.Max(ofPooled, (long)Exits.Cells * (TimeGrid.MaxCoarseIntervals + 1) * groups);
        }
    }

    /// <summary>The last time that the analyst asks about.</summary>
    private double Horizon => _times is [.., var last] && !Question.HazardRatio ? last : double.PositiveInfinity;

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        SurvivalOutcome[] named = [.. Causes.Select(e => (_outcome with { Event = e }).Oriented(study))];
        var outcomes = CompetingRisks.Exclusive(named);
        var any = CompetingRisks.AnyOf(outcomes);
        var groups = await RareCategories.MergeAsync(study, _by);
        var by = groups.SingleOrDefault();
        await study.LoggedWeights.DeclareAsync();
        var causes = new CountedCause[outcomes.Length];
        foreach (var (i, outcome) in outcomes.Index())
        {
            causes[i] = new CountedCause(outcome, await outcome.CountEventsAsync(study, Tabulation.Of(groups)));
        }

        double[] chosen = _rmean is null ? _times : [.. _times.Union([_rmean.Value]).Order()];
        var grid = await TimeGrid.OfAsync(study, any.Time, _step, chosen);
        if (_rmean is not null)
        {
            CurveHazardRatio.RequireAllTimes(study, grid, any.Time, key: "rmean");
        }

        CurveHazardRatio? ratios = null;
        if (Question.HazardRatio)
        {
            CurveHazardRatio.Require(study, grid, any.Time);
            ratios = new CurveHazardRatio(study, by!, _reference?.CategoryIn(study, _by[0], by!));
        }

        var counts = new ExitCounts(study, any, by, grid);
        var pooled = PoolsSteps ? await new PooledCurves(study, outcomes, by, grid).RunAsync(chosen, ratios, _rmean) : null;
        var curves = pooled?.Longest ?? await UnpooledCurvesAsync();
        bool isTruncated = pooled?.IsTruncated ?? (!study.IsStrict && curves.Any(curve => OutlastsGrid(curve.Points[^1])));
        WarnOfShortCurves(study, curves, isTruncated ? grid : null, by, causes);
        var test = by is null || Propensity is not null ? null : await LogRankTest.RunAsync(study, outcomes[0], by);
        var ofAllCauses = pooled is null ? curves : Array.ConvertAll(pooled.Groups, group => group.OfAllCauses);
        var confounding = new CurveConfounding(study, any, by, ofAllCauses, Horizon);
        if (_competing is not [])
        {
            for (int i = 0; i < causes.Length; i++)
            {
                causes[i] = pooled?.AddTo(causes[i], i) ?? await WithIncidenceAsync(causes[i]);
            }

            await confounding.WarnAsync([.. causes.Select(cause => (cause.Outcome.Event, cause.Curves))]);
            causes =
            [
                .. causes.Zip(named, (cause, own) => cause with { Label = study.FigureLabels.OfEvent(own.Event, cause.Outcome.Event) }),
            ];
            return new StudyFindings(study, new IncidenceLayout(study, causes, by, curves, grid).ToResult(_times, test));
        }

        if (_outcome.Start is null)
        {
            // Its residuals take every row as at risk from 0.
            await confounding.WarnAsync((any.Event, curves));
        }

        var layout = new SurvivalLayout(study, any, by, curves, grid);
        var result = layout.ToResult(causes[0].Events, _times, test);
        if (ratios is not null)
        {
            result = await ratios.AddAsync(result, curves, pooled?.Ratios, layout.Plot, test);
        }

        if (_rmean is { } horizon)
        {
            var means = pooled?.Means ?? Array.ConvertAll(curves, curve => RestrictedMean.Of(curve, horizon, Propensity is not null));
            result = RestrictedMean.AddTo(result, study, by, horizon, means);
        }

        return new StudyFindings(study, result);

        Task<SurvivalCurve[]> UnpooledCurvesAsync() =>
            study.IsStrict ? counts.MergedCurvesAsync(causes, _times) : counts.CurvesAsync(study.Weighting?.Weight);

        bool OutlastsGrid(SurvivalPoint last) => last.Time == grid.Edges[^1] && last.AtRisk > study.MinRows;

        async Task<CountedCause> WithIncidenceAsync(CountedCause cause)
        {
            var events = await counts.EventsAsync(cause.Outcome, curves, study.Weighting?.Weight);
            return cause with { AtPoints = events, Curves = [.. curves.Zip(events, CompetingRisks.IncidenceOf)] };
        }
    }

    private static void WarnOfShortCurves(Study study, SurvivalCurve[] curves, TimeGrid? cut, RowExpression? by, CountedCause[] causes)
    {
        int[] empty = [.. Enumerable.Range(0, curves.Length).Where(group => curves[group].Points.Count == 1)];
        if (empty is not [])
        {
            string which = by is null ? "" : $" for {Prose.List(empty.Select(group => $"'{by.Levels[group]}'"))}";
            study.Diagnostics.Add(StudyCodes.SurvivalCurveEmpty.Of($"The curve is empty{which}. {WhyEmpty(study, causes, empty)}"));
        }
        else if (cut is not null)
        {
            study.Diagnostics.Add(
                StudyCodes.SurvivalCurveTruncated.Of($"The curves are cut off after {cut.Edges.Length:N0} intervals. Set a longer step.")
            );
        }
    }

    private static string WhyEmpty(Study study, CountedCause[] causes, int[] groups)
    {
        if (study.Analysis.PoolsSteps)
        {
            string ofStep = study.State.Question.Step is null ? "" : " Leave step out to use the times of earlier curves.";
            return $"A step needs {study.MinRows} events of its group, and none or as many after it.{ofStep} "
                + PooledCurves.HowToAskForExact;
        }

        if (!study.IsStrict)
        {
            string remedy = study.State.Question.Step is null ? "Use fewer groups" : "Set a shorter step";
            return $"Fewer than {study.MinRows} rows are at risk at the first time of the grid. {remedy}.";
        }

        string events = causes.Length > 1 ? "events of every cause" : "events";
        var rarest = causes.MinBy(cause => groups.Min(group => cause.Events[group] ?? 0))!;
        string ofRarest = causes.Length > 1 ? $" The rarest cause is '{rarest.Outcome.Event.Name}'." : "";
        return $"Level strict shows a time only if a group has enough {events} before it, and as many after it "
            + $"({study.SmallCells.MinimumOfParts}). No time of the grid does.{ofRarest} "
            + "Ask in a plan that the owners approve, or at level audited, for the whole curve.";
    }

    private string? Objection() =>
        Question switch
        {
            { IsStrict: true } when _rmean is not null || _outcome.Start is not null || TestStrata.Keys.Any() =>
                "rmean, delayed entry and strata need a project, a plan, or level audited",
            _ when TestStrata.Keys.Any() && (_by is [] || Propensity is not null) =>
                "strata() is for the log-rank test of a grouping variable without weights, as in ~ arm + strata(sex)",
            { Rmean: not null, Competing: not null } => "rmean and competing are both set; the mean is of curves of survival",
            { ExactCurves: true } when _outcome.Start is not null => "curves with delayed entry are always pooled; leave exact-curves out",
            { HazardRatio: true } or { Competing: not null } or { Propensity: not null } when _outcome.Start is not null =>
                "curves with delayed entry take no hazard-ratio, competing or propensity; the task cox takes delayed entry and weights",
            { IsStrict: true, ExactCurves: true } => "level strict has no exact curves; ask in a project or a plan, or at level audited",
            { HazardRatio: false } => null,
            { IsStrict: true } => "hazard-ratio needs exact curves; ask in a plan that the owners approve, or at level audited",
            { Competing: not null } => "hazard-ratio and competing are both set; without competing, the ratio is the cause-specific one",
            _ => _by is [] ? "hazard-ratio compares groups; name a grouping variable" : null,
        };
}
