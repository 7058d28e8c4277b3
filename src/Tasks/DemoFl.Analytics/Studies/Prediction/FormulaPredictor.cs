using System.Text;
using DemoFl.Analytics.Migration;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Evaluates a <see cref="FormulaModel"/> on rows of its schema. A random intercept counts as 0. The intercepts and baseline hazards of
/// strata have stayed at the sites, so a model with strata predicts only differences between rows.
/// </summary>
internal sealed class FormulaPredictor
{
    private readonly RowExpression[] _columns;

    /// <exception cref="InvalidDataException">The model's parts do not fit each other.</exception>
    public FormulaPredictor(FormulaModel model)
    {
        Model = model;
        Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(model.Schema));
        try
        {
            var scope = new ExpressionScope(Schema);
            if (model.Derive is { } definitions)
            {
                scope.Define(definitions);
            }

            Filter = model.Where is { } condition ? scope.Bind(condition).RequireCondition() : null;
            Formula = new ModelFormula(scope, model.Formula);
            Times = model.Family == FormulaModel.Cox ? SurvivalOutcome.Of(scope, Formula.Response) : null;
            Outcome = Times?.Event ?? Trials.Of(scope, Formula.Response)?.Proportion ?? Formula.Bind(Formula.Response);
        }
        catch (ExpressionException e)
        {
            throw FormulaModel.Invalid(e);
        }

        Require(model.Family == FormulaModel.Cox || GlmVariant.Find(model.Family) is not null);
        Require(
            model.Variables.Length == Formula.Variables.Length && !model.Variables.Contains(null) && !model.Coefficients.Contains(null)
        );
        Outcome = model.Outcome.Apply(Outcome);
        RowExpression[] variables = [.. model.Variables.Zip(Formula.Variables, (coding, variable) => coding.Apply(variable))];
        _columns = FormulaMigration.DesignOf(model, Formula, variables, IsRelative).Columns;
        int width = _columns.Length;
        Require(model.Coefficients.Length == width);
        Require(model.Covariance is not { } matrix || (matrix.Length == width && matrix.All(row => row?.Length == width)));
        var terms = _columns.Zip(model.Coefficients, (column, coefficient) => (column, coefficient.Value ?? 0));
        var offsets = Formula.Offsets.Select(offset => (offset, 1.0));
        LinearPredictor = Sum([.. terms, .. offsets]);
    }

    public FormulaModel Model { get; }

    public TableSchema Schema { get; }

    public ModelFormula Formula { get; }

    /// <summary>The condition that the rows of the fit met; null if there was none.</summary>
    public RowExpression? Filter { get; }

    /// <summary>The outcome or event, as it was modelled.</summary>
    public RowExpression Outcome { get; }

    /// <summary>A Cox model's times; otherwise null.</summary>
    public SurvivalOutcome? Times { get; }

    /// <summary>With the offsets. It is missing if a value is, or if a category had no rows in the fit.</summary>
    public RowExpression LinearPredictor { get; }

    /// <summary>The parts of the model's texts that are read otherwise than in R.</summary>
    public IEnumerable<Diagnostic> Warnings => NotationWarnings.OfArguments(Model.Formula, Model.Derive, Model.Where);

    /// <summary>The schema fields that a prediction reads.</summary>
    public int[] Fields => [.. LinearPredictor.Fields];

    /// <summary>Whether the linear predictor lacks an intercept that has stayed at the sites.</summary>
    public bool IsRelative => Times is not null || Formula.Groups.Strata is not null;

    /// <summary>The inverse of a family's link function; for a Cox model, the relative hazard.</summary>
    public static double MeanOf(string family, double predictor) =>
        family switch
        {
            "gaussian" => predictor,
            "binomial" => 1 / (1 + Math.Exp(-predictor)),
            _ => Math.Exp(predictor),
        };

    /// <summary>The <see cref="LinearPredictor"/> of a row's values by field.</summary>
    public double PredictorAt(double[] row) => LinearPredictor.Evaluate(row);

    /// <summary>The expected outcome, or a Cox model's relative hazard. NaN for a regression with strata.</summary>
    public double Response(double predictor) => IsRelative && Times is null ? double.NaN : MeanOf(Model.Family, predictor);

    /// <summary>The standard error of a row's linear predictor; NaN if the covariance is withheld.</summary>
    public double ErrorAt(double[] row)
    {
        if (Model.Covariance is not { } covariance)
        {
            return double.NaN;
        }

        double[] x = Array.ConvertAll(_columns, column => column.Evaluate(row));
        var product = new double[_columns.Length];
        for (int i = 0; i < x.Length; i++)
        {
            LikelihoodSums.AddTo(product, x[i], covariance[i]);
        }

        return Math.Sqrt(Math.Max(0, x.Zip(product, (a, b) => a * b).Sum()));
    }

    private static void Require(bool holds)
    {
        if (!holds)
        {
            throw FormulaModel.Invalid();
        }
    }

    private static RowExpression Sum((RowExpression Value, double Factor)[] terms)
    {
        return new(FieldType.Number, Evaluate) { Key = "linear predictor", Fields = [.. terms.SelectMany(term => term.Value.Fields)] };

        double Evaluate(double[] row)
        {
            double sum = 0;
            foreach (var (value, factor) in terms)
            {
                sum += factor * value.Evaluate(row);
            }

            return double.IsFinite(sum) ? sum : double.NaN;
        }
    }
}
