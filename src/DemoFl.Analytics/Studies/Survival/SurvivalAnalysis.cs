using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Kaplan-Meier curves on a public time grid, and the log-rank test.</summary>
internal sealed class SurvivalAnalysis : Analysis
{
    public const string Name = "survival";

    private const int MaxTimes = 100;

    private readonly SurvivalOutcome _outcome;
    private readonly RowExpression[] _by;
    private readonly double? _step;
    private readonly double[] _times;

    public SurvivalAnalysis(StudyQuestion question)
        : base(question)
    {
        var formula = new ModelFormula(Scope, question.Formula);
        _outcome = SurvivalOutcome.Of(Scope, formula.Response);
        _by =
            formula is { Variables.Length: <= 1, Offsets: [], Groups.IsEmpty: true } && _outcome.Start is null
                ? Array.ConvertAll(formula.Variables, by => by.RequireGroups())
                : throw new ExpressionException(
                    question.Formula!,
                    "curves take Surv(time, event) and one grouping variable, or 1 for none; the task cox takes more"
                );
        _step =
            question.Step is not { } step ? null
            : Scope.Constant(ExpressionParser.Parse(step)) is > 0 and < 1e100 and double positive ? positive
            : throw new ExpressionException(step, "the step must be a positive time");
        var times = question.Times is { } list ? ExpressionParser.ParseList(list).SelectMany(item => item.Items) : [];
        _times = [.. times.Select(Scope.Constant).Distinct().Order()];
        if (_times is [< 0, ..] or { Length: > MaxTimes })
        {
            throw new ExpressionException(question.Times!, $"list at most {MaxTimes} times, none of them negative");
        }
    }

    public override IEnumerable<RowExpression> Variables => [_outcome.Time, _outcome.Event, .. _by];

    public override SurvivalOutcome Survival => _outcome;

    public override IEnumerable<RowExpression> Compared => _by;

    public override IEnumerable<RowExpression> Groupings => base.Groupings.Union(_by);

    /// <summary>Two sets, since no pooled test covers the groups and the event together.</summary>
    public override IEnumerable<Products> Weights =>
        [
            new([_by], [.. Variables]),
            new(
                [
                    [_outcome.Event],
                ],
                [.. Variables]
            ),
        ];

    /// <summary>A count needs one word, and not the six of a real number, so <see cref="TimeGrid"/> has room for more intervals.</summary>
    public override long MaxValues => (long)Exits.Cells * (TimeGrid.MaxCoarseIntervals + 1) * Tabulation.Of(_by).Labels.Length;

    public override async Task<TaskResult> RunAsync(Study study)
    {
        var outcome = _outcome.Oriented(study);
        var by = await RareCategories.MergeAsync(study, _by);
        await study.DeclareWeightsAsync();
        long?[] events = await outcome.CountEventsAsync(study, Tabulation.Of(by));
        var grid = await study.Rules.TimeGridOf(study, outcome.Time, _step, _times);
        var counts = new ExitCounts(study, outcome, by.SingleOrDefault(), grid);
        var curves = study.IsStrict
            ? await counts.MergedCurvesAsync(events, study.Rules.KeepsChosenTimes ? _times : [])
            : await counts.CurvesAsync(Propensity?.Weight);
        if (curves.Any(curve => curve.Points.Count == 1))
        {
            study.Diagnostics.Add(
                StudyCodes.SurvivalCurveEmpty.Of("A curve is empty: its group has too few events, or the step is too long.")
            );
        }
        else if (!study.IsStrict && curves.Any(curve => curve.Points[^1].Time == grid.Edges[^1] && curve.Points[^1].AtRisk > study.MinRows))
        {
            study.Diagnostics.Add(
                StudyCodes.SurvivalCurveTruncated.Of($"The curves are cut off after {grid.Edges.Length:N0} intervals. Set a longer step.")
            );
        }

        double horizon = _times.LastOrDefault(double.PositiveInfinity);
        await new CurveConfounding(study, outcome, by.SingleOrDefault(), curves, horizon).WarnAsync((outcome.Event, curves));
        var test = by is [] || Propensity is not null ? null : await LogRankTest.RunAsync(study, outcome, by[0]);
        var result = new SurvivalLayout(study, outcome, by.SingleOrDefault(), curves, grid).ToResult(events, _times, test);
        string competing =
            $"Rows with any outcome but {outcome.Event.Name} count as censored. If one of those precludes the event (a competing risk), "
            + "one minus the curve overstates the risk.";
        return outcome.MayHaveCompetingEvents(Schema) ? result with { Notes = [competing, .. result.Notes] } : result;
    }
}
