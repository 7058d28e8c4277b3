using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The predictions of a finished job's model: a fitted formula, trees or a network.</summary>
internal sealed class FittedScore : ScoreSource
{
    private readonly ModelFile _file;
    private readonly TableSchema _schema;
    private readonly ModelColumns _columns;
    private readonly FormulaPredictor? _formula;

    /// <summary>A formula's linear predictor; null for a trained model, which only a site can run.</summary>
    private readonly RowExpression? _predictor;

    /// <summary>The model's fields that the prediction reads, with their values.</summary>
    private readonly (int Field, RowExpression Value)[] _inputs;

    /// <summary>The question's columns that the outcome reads.</summary>
    private readonly RowExpression[] _observed;

    /// <summary>The outcome or event in the model's own schema.</summary>
    private readonly RowExpression _modelled;

    public FittedScore(Analysis analysis, ModelFile file)
    {
        _file = file;
        _formula = file.Trained is null ? new FormulaPredictor(FormulaModel.Parse(file.Content)) : null;
        if (_formula?.Model.Competing is { } competing)
        {
            throw new ExpressionException(competing, "a validation takes no Fine-Gray model, because it would censor the competing events");
        }

        _schema = _formula?.Schema ?? file.Trained!.ParseSchema();
        _columns = new ModelColumns(_schema, analysis.Scope);
        var inputFields = _formula?.LinearPredictor.Fields ?? [.. _schema.Inputs];
        _inputs = [.. inputFields.Select(field => (field, _columns.InputOf(field)))];
        _predictor = _formula is null ? null : _columns.Adapt(_formula.LinearPredictor) with { Name = "the model's prediction" };
        string family = _formula is null ? file.Trained!.Family : ValidatedOutcome.FamilyOf(_formula.Model);
        _modelled = _formula?.Outcome ?? new ExpressionScope(_schema).Bind(_schema.Fields[_schema.Target!.Value].Name);
        Array.ForEach(_inputs, input => _columns.RequireUnit(input.Field));
        if (analysis.Question.Outcome is { } text)
        {
            Outcome = ValidatedOutcome.Of(analysis.Scope, text, family);
            _observed = [.. Outcome.Variables];
        }
        else if (_formula is not null && _formula.Formula.Response.IsCall("cbind"))
        {
            throw _formula.Formula.Response.Error("a validation needs one trial in each row; set outcome to a yes-or-no column");
        }
        else
        {
            var own = new ValidatedOutcome(family, _modelled) { Times = _formula?.Times };
            var times = own.Times is { } t
                ? new SurvivalOutcome(_columns.Adapt(t.Time), _modelled) { Start = Adapted(t.Start), FollowUp = Adapted(t.FollowUp) }
                : null;
            Outcome = (own with { Times = times }).With(_columns.Adapt(_modelled));

            // Survival times are only ranked, so their unit does not matter.
            foreach (int field in _modelled.Fields)
            {
                _columns.RequireUnit(field);
                _columns.RequireOutcome(field);
            }

            _observed = [.. own.Variables.SelectMany(variable => variable.Fields).Distinct().Select(_columns.ColumnOf)];
        }

        if (_formula is { Times: not null, Formula.Groups.Strata: { } strata })
        {
            var centre = strata.Centre is { } named && analysis.Scope.Has(named.Name) ? analysis.Scope.BindGroup(named.Name) : null;
            Outcome = Outcome with { Strata = new SiteStrata(Array.ConvertAll(strata.Factors, _columns.Adapt)) { Centre = centre } };
        }

        RequireRanking(_formula?.IsRelative ?? false, Outcome, _formula?.Model.Formula ?? "");

        RowExpression? Adapted(RowExpression? variable) => variable is null ? null : _columns.Adapt(variable);
    }

    public override ValidatedOutcome Outcome { get; }

    public override IEnumerable<RowExpression> Variables => [.. Required, .. Covariates];

    public override IEnumerable<RowExpression> Covariates => _inputs.Select(input => _columns.ColumnOf(input.Field));

    public override IEnumerable<RowExpression> Required
    {
        get
        {
            if (_predictor is not null)
            {
                return [.. Outcome.Variables, _predictor];
            }

            return _file.Trained!.TakesMissing ? Outcome.Variables : [.. Outcome.Variables, .. _inputs.Select(input => input.Value)];
        }
    }

    /// <summary>The log keeps definitions, and a model has none that is short. So it has the rows, but not the score.</summary>
    public override IEnumerable<Products> Weights =>
        [
            new([], [.. Variables])
            {
                Complete = [.. _observed, .. _predictor is null ? [] : _inputs.Select(input => _columns.ColumnOf(input.Field))],
            },
        ];

    /// <summary>Without its intercepts, a model can still rank the risk of an event, but it predicts no number.</summary>
    /// <exception cref="ExpressionException">The outcome is a number.</exception>
    public static void RequireRanking(bool lacksIntercept, ValidatedOutcome outcome, string formula)
    {
        if (lacksIntercept && !outcome.HasEvents)
        {
            throw new ExpressionException(
                formula,
                "the intercepts of strata stay at the sites, so the model predicts no number; leave strata out"
            );
        }
    }

    /// <inheritdoc cref="ModelColumns.UnknownCategories"/>
    public IEnumerable<Diagnostic> UnknownCategories(Analysis analysis) =>
        _columns.UnknownCategories(FieldsIn(analysis), new RepresentativeRows(analysis));

    /// <inheritdoc cref="ModelColumns.UnitWarningsFor"/>
    public IEnumerable<Diagnostic> UnitsInOneSchema(Analysis analysis) => _columns.UnitWarningsFor(FieldsIn(analysis));

    /// <summary>Whether the outcome is the model's own, or has its categories.</summary>
    public bool NamesEventOf(Analysis analysis) => analysis.Question.Outcome is null || WithModelsEvent() is not null;

    public override async Task<ScoredRows> ScoreAsync(Study study)
    {
        await study.LoggedWeights.DeclareAsync();
        bool hasOwnOutcome = study.State.Question.Outcome is null;
        study.Diagnostics.AddRange(UnknownCategories(study.Analysis));
        study.Diagnostics.AddRange([.. UnitsInOneSchema(study.Analysis), .. _formula?.Warnings ?? []]);
        bool isCalibrated = _formula is not { IsRelative: true, Times: null };
        string model = _formula is null ? $"a trained model of {Outcome.Value.Name}" : $"the fitted formula {_formula.Model.Formula}";
        return new ScoredRows(
            $"Validation of {model}",
            _predictor ?? study.SiteVariables.Define("the model's prediction", Run),
            hasOwnOutcome ? Outcome : WithModelsEvent() ?? Outcome.Oriented(study),
            isCalibrated
        )
        {
            Notes = ["The measures are optimistic if the model was fitted on these rows."],
        };
    }

    /// <summary>The model's fields that the question reads.</summary>
    private int[] FieldsIn(Analysis analysis) =>
        [.. _inputs.Select(input => input.Field), .. analysis.Question.Outcome is null ? _modelled.Fields : []];

    /// <summary>The outcome in the order of the model's two categories; null if it has others.</summary>
    private ValidatedOutcome? WithModelsEvent()
    {
        if (Outcome.Value is not { Type: FieldType.Category, Levels: [var first, var second] })
        {
            return null;
        }

        if (_modelled.Levels.SequenceEqual([first, second], StringComparer.OrdinalIgnoreCase))
        {
            return Outcome;
        }

        if (_modelled.Levels.SequenceEqual([second, first], StringComparer.OrdinalIgnoreCase))
        {
            return Outcome.With(RareCategories.Recode(Outcome.Value, level => 1 - level, [second, first]));
        }

        return null;
    }

    private double[] Run(StudyRows rows)
    {
        double[][] columns = Array.ConvertAll(_inputs, input => rows[input.Value]);
        var run = rows.Runner ?? throw new NoAnswerException("it cannot run a trained model");
        double[] scores = run(_file, Enumerable.Range(0, rows.Count).Select(RowAt), rows.Cancellation);
        return Array.TrueForAll(scores, double.IsFinite)
            ? scores
            : throw new NoAnswerException("the model's predictions are not all finite");

        double[] RowAt(int row)
        {
            double[] values = new double[_schema.Fields.Length];
            for (int i = 0; i < columns.Length; i++)
            {
                values[_inputs[i].Field] = columns[i][row];
            }

            return values;
        }
    }
}
