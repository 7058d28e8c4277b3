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
            : Scope.Bind(Formula.Response);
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

    public override async Task<TaskResult> RunAsync(Study study)
    {
        if (await study.HaveEnoughAsync(Tabulation.Of().Varying(_outcome)) is [false])
        {
            throw new StudyRefusal($"too few rows differ from the rest in '{_outcome.Name}' ({study.Minimum}); widen the filter");
        }

        var design = await DesignMatrix.OfAsync(study, Formula, hasBaseline: false);
        double[] totals = await study.TrySumAsync(4, Totals) ?? throw Dominated;
        var model = await FitAsync(study, design, RowFit.EffectsOf(_family, totals[0] / totals[1]) - (totals[2] / totals[1]));

        var (n, deviance, constant) = (study.Rows, model.Fit.Deviance, -2 * totals[3]);
        long freedom = n - design.Columns.Length;
        model = _family switch
        {
            RegressionFamily.Gaussian => model with
            {
                Criterion = squares => (n * (1 + Math.Log(2 * Math.PI * squares / n))) + constant,
                Variances = Question.Robust ? model.Variances : Array.ConvertAll(model.Variances, v => v * deviance / freedom),
                Distribution = new StudentDistribution(freedom),
            },
            _ => model with { Criterion = d => d + constant, Ratio = _family == RegressionFamily.Binomial ? "odds ratio" : "rate ratio" },
        };
        if (_family == RegressionFamily.Poisson && !Question.Robust && deviance > 2 * freedom)
        {
            study.Warnings.Add("The counts are overdispersed, so the standard errors are too small. Set robust.");
        }

        double aic = model.Criterion(deviance) + (2 * design.Columns.Length);
        var details = new JsonObject
        {
            ["family"] = _family.ToString().ToLowerInvariant(),
            ["deviance"] = deviance,
            ["nullDeviance"] = model.Reduced[0].Fit.Deviance,
            ["freedom"] = freedom,
            ["aic"] = JsonOutput.Number(aic),
        };
        string fit = $"Deviance {NumberText.Trimmed(deviance, 6)} on {freedom} degrees of freedom; AIC {aic:0.0}.";
        return model.ToResult(
            _family switch
            {
                RegressionFamily.Gaussian => "Linear regression",
                RegressionFamily.Binomial => "Logistic regression",
                _ => "Poisson regression",
            },
            details,
            _outcome.HasLevels ? $"The outcome is {BinaryOutcome.EventOf(_outcome)}. {fit}" : fit
        );
    }

    protected override LikelihoodSums? SumsOf(StudyRows rows, NewtonFit fit, bool ofResiduals)
    {
        var columns = fit.Columns.Select(column => rows[column]).Select(values => (Func<int, double>)(row => values[row]));
        var model = new GlmRows(_family, rows[_outcome], [.. columns], WeightsOf(rows), PredictorOf(rows, new NewtonFit([], [])));
        return model.SumsAt(fit.Coefficients, Question.MinRows, rows.Cancellation, ofResiduals);
    }

    /// <summary>Weighted sums of outcome, exposure and offset, for the first intercept; the likelihood's constant.</summary>
    private double[]? Totals(StudyRows rows)
    {
        var y = _family == RegressionFamily.Binomial ? BinaryOutcome.ValuesOf(rows, _outcome) : rows[_outcome];
        bool isCount = _family == RegressionFamily.Poisson;
        GlmRows.RequireValid(_family, _outcome.Name, y);
        var all = y.Zip(WeightsOf(rows), PredictorOf(rows, new NewtonFit([], [])))
            .Select(r => (Y: r.First, Weight: r.Second, Offset: r.Third));
        double[] exposures = [.. all.Select(r => r.Weight * (isCount ? Math.Exp(r.Offset) : 1))];
        double constant = all.Sum(r =>
            _family == RegressionFamily.Gaussian ? Math.Log(r.Weight) / 2 : r.Weight * RowFit.SaturatedLogLikelihood(_family, r.Y)
        );
        return IsDominated(rows.Count, Question.MinRows, exposures.DefaultIfEmpty().Max(), exposures.Sum())
            ? null
            : [all.Sum(r => r.Weight * r.Y), exposures.Sum(), isCount ? 0 : all.Sum(r => r.Weight * r.Offset), constant];
    }
}
