using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// K-fold cross-validation of a formula: each row is scored by the fit without its fold. The difference of two fits' sums is a fold's, so
/// every fold has rows of every site, and must pass the rules on small cells by itself.
/// </summary>
internal sealed class CrossValidation : ScoreSource
{
    public const int DefaultFolds = 5,
        MaxFolds = 20;

    private readonly ModelAnalysis _model;
    private readonly int _folds;

    public CrossValidation(Analysis analysis)
    {
        var question = analysis.Question;
        var formula = new ModelFormula(analysis.Scope, question.Formula);
        var times = formula.Response.IsCall("Surv") ? SurvivalOutcome.Of(analysis.Scope, formula.Response) : null;
        if (formula.Groups.Random is not null)
        {
            throw new ExpressionException(
                question.Formula!,
                "a random intercept is not cross-validated; cluster() keeps a group in one fold"
            );
        }

        _folds = question.Folds is >= 2 and <= MaxFolds ? question.Folds.Value : throw StudyState.Invalid();
        _model = times is null ? new GlmAnalysis(question) : new CoxAnalysis(question);
        Outcome = times is null
            ? ValidatedOutcome.Of(formula.Bind(formula.Response), question.Family)
            : ValidatedOutcome.Of(analysis.Scope, formula.Response.Source, question.Family) with
            {
                Strata = formula.Groups.Strata ?? new([]),
            };
        FittedScore.RequireRanking(IsRelative, Outcome, question.Formula!);
    }

    public override ValidatedOutcome Outcome { get; }

    public override IEnumerable<RowExpression> Variables => _model.Variables;

    public override IEnumerable<RowExpression> Covariates => OwnTime.CovariatesOf(_model);

    public override IEnumerable<ValueRule> ValueRules => base.ValueRules.Concat(_model.ValueRules);

    public override IEnumerable<Products> Weights => _model.Weights;

    public override RowExpression? Unit => _model.Unit;

    public override long MaxValues
    {
        get
        {
            long cells = DesignMatrix.CellsOf(_model.Formula);
            return Math.Max(_model.MaxValues, _folds * (cells + LikelihoodSums.LengthOf((int)Math.Min(cells, DesignMatrix.MaxColumns))));
        }
    }

    private bool IsRelative => Outcome.Times is not null || _model.Formula.Groups.Strata is not null;

    public override async Task<ScoredRows> ScoreAsync(Study study)
    {
        var whole = await _model.FitAloneAsync(study);
        var outcome = Outcome.With(whole.Outcome);
        var fold = study.SiteVariables.Define("fold", rows => Deal(rows, outcome, GroupsOf(rows))) with
        {
            Levels = [.. Enumerable.Range(1, _folds).Select(k => $"{k}")],
        };
        var cells = outcome.CellsOf(Tabulation.Of(fold));
        string? thin = (await study.Cells.HaveEnoughAsync(outcome.Times is null ? cells : cells[1..])).Contains(false)
            ? outcome.Value.Name
            : await DesignSupport.ThinTermAsync(study, whole.Design, fold);
        if (thin is not null)
        {
            throw new StudyRefusal(
                $"in one of {_folds} folds, '{thin}' would rest on too few rows ({study.SmallCells.Minimum}); use fewer folds"
            );
        }

        var fits = await whole.RefitAsync(_folds, (rows, k) => rows.Where(row => rows[fold][row] != k));

        // Without an intercept, the folds' scores are comparable only around the same point.
        var columns = whole.Design.Columns;
        double[] totals = IsRelative
            ? await study.Sums.SumAsync(columns.Length, rows => Array.ConvertAll(columns, column => rows[column].Sum()))
            : new double[columns.Length];
        var centres = columns.Zip(totals, (column, total) => (column.Key, total / study.Counts.Rows)).ToDictionary();
        var score = study.SiteVariables.Define("the held-out prediction", rows => ScoresOf(rows, rows[fold], fits, centres));
        return new ScoredRows($"Cross-validation of {_model.Question.Formula}", score, outcome, !IsRelative || outcome.Times is not null)
        {
            Notes = [$"Each row is predicted by the fit without its fold. Every site deals its rows to the {_folds} folds in turn."],
            Model = whole.ToFile(),
        };
    }

    /// <summary>
    /// Deals a site's rows to the folds in the order of their outcomes, and then of the file. Groups are dealt whole, in the file's order.
    /// Asking again gives the same folds, because sums over ever new ones could be solved for single rows.
    /// </summary>
    private double[] Deal(StudyRows rows, ValidatedOutcome outcome, RowGroups? groups)
    {
        double[] values = rows[outcome.Value];
        double[] times = rows[outcome.Times?.Time ?? outcome.Value];
        var folds = new double[rows.Count];
        foreach (var (position, group) in InDealingOrder().Index())
        {
            Array.ForEach(group, row => folds[row] = position % _folds);
        }

        return folds;

        IEnumerable<int[]> InDealingOrder()
        {
            if (groups is not null)
            {
                return groups.Rows.OrderBy(group => group.Min(row => rows.Used[row]));
            }

            var byOutcome = Enumerable.Range(0, rows.Count).OrderBy(row => (values[row], times[row], rows.Used[row]));
            return byOutcome.Select(row => new[] { row });
        }
    }

    /// <summary>The smallest groups that divide no cluster and no person; null if there are no clusters, and nobody has two rows.</summary>
    private RowGroups? GroupsOf(StudyRows rows)
    {
        var clusters = Unit is null ? null : RowGroups.By(rows[Unit]);
        if (rows.Table.Persons is not { } all || all.CountIn(rows.Used) == rows.Count)
        {
            return clusters;
        }

        var persons = RowGroups.By(Array.ConvertAll(rows.Used, row => (double)all[row]));
        return clusters?.JoinedBy(persons) ?? persons;
    }

    private double[] ScoresOf(StudyRows rows, double[] folds, NewtonFit[] fits, Dictionary<string, double> centres)
    {
        double[] scores = _model.SumOffsets(rows);
        foreach (var (k, fit) in fits.Index())
        {
            foreach (var (column, coefficient) in fit.Columns.Zip(fit.Basis!.Original(fit.Coefficients)))
            {
                double[] values = rows[column];
                double centre = centres[column.Key];
                for (int row = 0; row < scores.Length; row++)
                {
                    scores[row] += folds[row] == k ? coefficient * (values[row] - centre) : 0;
                }
            }
        }

        return scores;
    }
}
