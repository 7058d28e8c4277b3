using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Inverse probability of treatment weights, for the average treatment effect (Hernán and Robins, Causal Inference: What If, chapter 12).
/// A logistic model is fitted first. Each site then computes its rows' weights, and keeps them.
/// </summary>
internal sealed class Propensity
{
    private const double DefaultBound = 100;

    private readonly double _bound;

    private Propensity(GlmAnalysis model, double bound) => (Model, _bound) = (model, bound);

    public GlmAnalysis Model { get; }

    /// <summary>Each row's weight; null before the fit.</summary>
    public RowExpression? Weight { get; private set; }

    /// <summary>Null if the question has no such weights.</summary>
    /// <exception cref="ExpressionException">The model or its bound is invalid.</exception>
    public static Propensity? Of(StudyQuestion question, ExpressionScope scope)
    {
        if (question.Propensity is not { } formula)
        {
            return question.MaxWeight is { } unused
                ? throw new ExpressionException(unused, "max-weight bounds propensity weights; set propensity")
                : null;
        }

        var plain = new StudyQuestion(GlmAnalysis.Name, question.Schema, IsStrict: false, question.MinRows) { Derive = question.Derive };
        var model = new GlmAnalysis(plain with { Formula = formula, Family = "binomial" });
        double bound = question.MaxWeight is { } text ? scope.Constant(ExpressionParser.Parse(text)) : DefaultBound;
        if (question.IsStrict)
        {
            throw new ExpressionException(
                formula,
                "propensity weights can single out a row; ask in a plan that the owners approve, or at level audited"
            );
        }

        if (question.Weights is not null)
        {
            throw new ExpressionException(formula, "weights and propensity are both set; leave one out");
        }

        if (!model.IsPlain)
        {
            throw new ExpressionException(formula, "a propensity model takes no offset, strata or groups");
        }

        if (bound < 2)
        {
            throw new ExpressionException(formula, "max-weight must be at least 2");
        }

        return new Propensity(model, bound);
    }

    /// <summary>Fits the weights, and returns a note on them.</summary>
    public async Task<string> FitAsync(Study study)
    {
        var (model, treated) = await Model.FitAsync(study, withTests: false);
        var (columns, coefficients) = (model.Fit.Columns, model.Estimates);
        var unbounded = new RowExpression(FieldType.Number, row =>
        {
            double predictor = 0;
            for (int i = 0; i < columns.Length; i++)
            {
                predictor += coefficients[i] * columns[i].Evaluate(row);
            }

            return 1 + Math.Exp(Math.Min(treated.Evaluate(row) == 1 ? -predictor : predictor, 700));
        }) { Key = "inverse probability", Fields = [.. columns.Append(treated).SelectMany(column => column.Fields)] };
        var weight = unbounded with { Evaluate = row => Math.Min(unbounded.Evaluate(row), _bound), Key = "propensity weight" };
        double[] sums = await study.SumAsync(3, rows =>
            [rows[unbounded].Count(w => w > _bound), rows[weight].Sum(), rows[weight].Sum(w => w * w)]
        );
        if (sums[0] > 0)
        {
            study.Diagnostics.Add(
                StudyCodes.PropensityWeightsTruncated.Of(
                    $"{sums[0]:N0} propensity weights are truncated at {_bound}. The groups overlap poorly; check their balance in Table 1."
                )
            );
        }

        Weight = weight;
        return $"Weighted by the inverse probability of treatment, from {Model.Question.Formula}; the effective sample size is "
            + $"{sums[1] * sums[1] / sums[2]:N0}. Any weighted errors are robust, and take the weights as known.";
    }
}
