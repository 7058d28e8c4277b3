using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Linear, logistic and Poisson regression from a formula.</summary>
internal sealed class GlmAnalysis : ModelAnalysis
{
    public const string Name = "glm";

    private readonly RowExpression _outcome;
    private readonly RegressionFamily _family;

    public GlmAnalysis(StudyQuestion question)
        : base(question)
    {
        var outcome = Formula.Response.IsCall("Surv")
            ? throw Formula.Response.Error("survival times need the task cox")
            : Formula.Bind(Formula.Response);
        _family = question.Family switch
        {
            "gaussian" => RegressionFamily.Gaussian,
            "poisson" => RegressionFamily.Poisson,
            _ => question.Family == "binomial" || outcome.HasLevels || BinaryOutcome.IsOne(outcome)
                ? RegressionFamily.Binomial
                : RegressionFamily.Gaussian,
        };
        _outcome =
            _family == RegressionFamily.Binomial || BinaryOutcome.IsOne(outcome) ? BinaryOutcome.Require(outcome) : outcome.RequireNumber();
    }

    public override IEnumerable<RowExpression> Variables => [_outcome, .. Formula.Variables, .. Multipliers];

    protected override RowExpression Outcome => _outcome;

    public override async Task<TaskResult> RunAsync(Study study)
    {
        if (await study.HaveEnoughAsync(Tabulation.Of().Varying(_outcome)) is [false])
        {
            throw new StudyRefusal($"too few rows differ from the rest in '{_outcome.Name}' ({study.Minimum}); widen the filter");
        }

        var design = await DesignAsync(study, hasBaseline: false);
        var outcome = BinaryOutcome.Oriented(study, (await DesignMatrix.ScaleAsync(study, Formula, _outcome))[0], followsWords: false);
        double[] totals = await Dominance.SumAsync(study, [4], rows => [TotalsOf(rows, outcome)]);
        double intercept = totals is []
            ? throw Dominance.Refusal
            : RowFit.EffectsOf(_family, totals[0] / totals[1]) - (totals[2] / totals[1]);
        var model = await FitAsync(study, design, intercept, (rows, fit, ofResiduals) => SumsOf(rows, outcome, fit, ofResiduals));

        var (deviance, constant, freedom) = (model.Fit.Deviance, -2 * totals[3], study.Rows - model.Fit.Columns.Length);
        var details = new JsonObject
        {
            ["family"] = _family.ToString().ToLowerInvariant(),
            ["deviance"] = deviance,
            ["nullDeviance"] = model.Reduced[0].Fit.Deviance,
            ["freedom"] = freedom,
        };
        model = model with { Event = outcome.HasLevels || _family == RegressionFamily.Binomial ? BinaryOutcome.EventOf(outcome) : null };
        if (_family == RegressionFamily.Gaussian)
        {
            return LinearResult(model, details, constant);
        }

        bool isCount = _family == RegressionFamily.Poisson;
        if (isCount && !Question.Robust && deviance > 2 * freedom)
        {
            study.Warnings.Add("The counts are overdispersed, so the standard errors are too small. Set robust.");
        }

        double aic = deviance + constant + (2 * model.Fit.Columns.Length);
        details["aic"] = JsonOutput.Number(aic);
        return (model with { Criterion = d => d + constant, Ratio = isCount ? "rate ratio" : "odds ratio" }).ToResult(
            isCount ? "Poisson regression" : "Logistic regression",
            details,
            $"Deviance {NumberText.Trimmed(deviance, 6)} on {freedom} degrees of freedom; AIC {aic:0.0}."
        );
    }

    private TaskResult LinearResult(FittedModel model, JsonObject details, double constant)
    {
        var (n, width, squares) = (model.Study.Rows, model.Fit.Columns.Length, model.Fit.Deviance);
        var (variance, unexplained) = (squares / (n - width), squares / model.Reduced[0].Fit.Deviance);
        model = model with
        {
            Criterion = sum => (n * (1 + Math.Log(2 * Math.PI * sum / n))) + constant,
            Dispersion = Question.Robust ? 1 : variance,
            Freedom = n - width,
        };

        // As in R, the residual variance counts as a parameter.
        double aic = model.Criterion(squares) + (2 * (width + 1));
        double adjusted = 1 - (unexplained * (n - (model.Design.HasIntercept ? 1 : 0)) / (n - width));
        (details["aic"], details["residualSd"]) = (JsonOutput.Number(aic), JsonOutput.Number(Math.Sqrt(variance)));
        (details["rSquared"], details["adjustedRSquared"]) = (JsonOutput.Number(1 - unexplained), JsonOutput.Number(adjusted));
        return model.ToResult(
            "Linear regression",
            details,
            $"Residual SD {NumberText.Of(Math.Sqrt(variance))} on {n - width} degrees of freedom; "
                + $"R² {1 - unexplained:0.000}, adjusted {adjusted:0.000}; AIC {aic:0.0}."
        );
    }

    private LikelihoodSums SumsOf(StudyRows rows, RowExpression outcome, NewtonFit fit, bool ofResiduals)
    {
        var columns = fit.ValuesAt(rows).Select(values => (Func<int, double>)(row => values[row]));
        var model = new GlmRows(_family, rows[outcome], [.. columns], WeightsOf(rows), OffsetsOf(rows));
        return model.SumsAt(fit.Coefficients, rows.Cancellation, ofResiduals);
    }

    /// <summary>Weighted sums of outcome, exposure and offset, for the first intercept; the likelihood's constant.</summary>
    private (double[], RowWeights) TotalsOf(StudyRows rows, RowExpression outcome)
    {
        var y = _family == RegressionFamily.Binomial ? BinaryOutcome.ValuesOf(rows, outcome) : rows[outcome];
        bool isCount = _family == RegressionFamily.Poisson;
        GlmRows.RequireValid(_family, outcome.Name, y);
        var all = y.Zip(WeightsOf(rows), OffsetsOf(rows)).Select(r => (Y: r.First, Weight: r.Second, Offset: r.Third));
        var exposures = RowWeights.Of([.. all.Select(r => r.Weight * (isCount ? Math.Exp(r.Offset) : 1))]);
        double constant = all.Sum(r =>
            _family == RegressionFamily.Gaussian ? Math.Log(r.Weight) / 2 : r.Weight * RowFit.SaturatedLogLikelihood(_family, r.Y)
        );
        return ([all.Sum(r => r.Weight * r.Y), exposures.Total, isCount ? 0 : all.Sum(r => r.Weight * r.Offset), constant], exposures);
    }
}
