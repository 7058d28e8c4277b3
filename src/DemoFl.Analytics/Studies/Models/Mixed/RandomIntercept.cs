using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Adds a random intercept to a fitted model, and presents the result. Each group lies within one site.</summary>
internal static class RandomIntercept
{
    /// <param name="model">The fit without it.</param>
    /// <param name="family">The family.</param>
    /// <param name="group">The groups.</param>
    /// <param name="rowsOf">A site's rows in the model.</param>
    /// <param name="constant">What the family adds to a deviance, to make it minus twice the log-likelihood.</param>
    public static async Task<TaskResult> AddAsync(
        FittedModel model,
        RegressionFamily family,
        RowExpression group,
        Func<StudyRows, GlmRows> rowsOf,
        double constant
    )
    {
        var (study, fit, isLinear) = (model.Study, model.Fit, family == RegressionFamily.Gaussian);
        long groups = await ModelAnalysis.CountGroupsAsync(study, group);
        if (groups == study.Rows && family != RegressionFamily.Poisson)
        {
            throw new StudyRefusal(
                $"every '{group.Name}' has one row, so its intercept cannot be told from the row's own variation; leave it out"
            );
        }

        (GlmRows, RowGroups) Grouped(StudyRows rows) => (rowsOf(rows), RowGroups.By(rows[group]));
        var estimate = await (
            isLinear
                ? new LinearMixedFit(study, fit.Coefficients, Grouped).RunAsync()
                : new QuadratureFit(study, fit.Coefficients, Grouped).RunAsync()
        );
        if (estimate.GroupSd == 0)
        {
            study.Warnings.Add(
                $"The variance between the groups of '{group.Name}' is estimated as 0: they differ no more than chance explains."
            );
        }

        fit.Coefficients = estimate.Coefficients;
        double aic = estimate.Deviance + constant + (2 * (fit.Columns.Length + (isLinear ? 2 : 1)));
        var details = new JsonObject
        {
            ["family"] = family.ToString().ToLowerInvariant(),
            ["groups"] = groups,
            ["groupSd"] = estimate.GroupSd,
            ["residualSd"] = estimate.ResidualSd,
            ["aic"] = JsonOutput.Number(aic),
        };
        string spread =
            $"Random intercepts of {groups:N0} groups of {group.Name}: SD {NumberText.Of(estimate.GroupSd)}"
            + (estimate.ResidualSd is { } residual ? $"; residual SD {NumberText.Of(residual)}." : ".");
        string method = isLinear ? "restricted maximum likelihood" : "maximum likelihood with adaptive quadrature";
        return (
            model with
            {
                Covariance = fit.Basis!.Original(estimate.Covariance),
                Criterion = _ => estimate.Deviance + constant,
            }
        ).ToResult(
            $"{GlmAnalysis.TitleOf(family)} with a random intercept",
            details,
            spread,
            $"Fitted by {method}; AIC {aic:0.0}. Intervals and tests assume many groups."
        );
    }
}
