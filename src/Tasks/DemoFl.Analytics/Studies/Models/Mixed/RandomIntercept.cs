using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Adds a random intercept to a fitted model, and presents the result. Each group lies within one site.</summary>
internal static class RandomIntercept
{
    /// <summary>The most sizes of groups that are counted. The last stands for all larger ones, and is never taken as common.</summary>
    private const int Sizes = 100;

    /// <summary>
    /// Needs every owner's approval unless each size that a group has is that of m groups. A group's weight depends on its size, so the
    /// sums at several variances can be solved for the totals of each size.
    /// </summary>
    public static async Task RequireCommonSizesAsync(Study study, RowExpression group)
    {
        int cells = Math.Min(Sizes, study.Sums.MaxWords);
        var round = new StudyRound.Counts(cells, IsExact: true, CountBySize) { Redact = FlagRareSize };
        if (await study.Sums.AskAsync(round) is [1, ..])
        {
            await study.Sums.RequireApprovalAsync(
                $"few groups of '{group.Name}' have some number of rows, and a random intercept would expose them; use cluster() instead"
            );
        }

        IEnumerable<long> CountBySize(StudyRows rows)
        {
            var bySize = RowGroups.By(rows[group]).Rows.ToLookup(members => Math.Min(members.Length, cells));
            return Enumerable.Range(1, cells).Select(size => (long)Math.Min(bySize[size].Count(), study.MinRows));
        }

        long[] FlagRareSize(long[] counts)
        {
            bool hasRareSize = counts[^1] > 0 || Array.Exists(counts, count => count > 0 && count < study.MinRows);
            return [hasRareSize ? 1 : 0, .. new long[cells - 1]];
        }
    }

    /// <param name="model">The fit without it.</param>
    /// <param name="family">The family.</param>
    /// <param name="group">The groups.</param>
    /// <param name="rowsOf">A site's rows in the model.</param>
    /// <param name="constant">What the family adds to a deviance, to make it minus twice the log-likelihood.</param>
    public static async Task<StudyFindings> AddAsync(
        FittedModel model,
        RegressionFamily family,
        RowExpression group,
        Func<StudyRows, GlmRows> rowsOf,
        double constant
    )
    {
        var study = model.Study;
        var fit = model.Fit;
        bool isLinear = family == RegressionFamily.Gaussian;
        long groups = await ModelAnalysis.CountGroupsAsync(study, group);
        if (groups == study.Counts.Rows && family != RegressionFamily.Poisson)
        {
            throw new StudyRefusal(
                $"every '{group.Name}' has one row, so its intercept cannot be told from the row's own variation; leave it out"
            );
        }

        (GlmRows, RowGroups) Grouped(StudyRows rows) => (rowsOf(rows), RowGroups.By(rows[group]));
        var estimate = await (
            isLinear
                ? new LinearMixedFit(study, fit.Coefficients, Grouped).RunAsync()
                : new QuadratureFit(study.Sums, fit.Coefficients, Grouped).RunAsync()
        );
        if (estimate.GroupSd == 0)
        {
            study.Diagnostics.Add(
                StudyCodes.GroupVarianceZero.Of(
                    group.Name,
                    $"The variance between the groups of '{group.Name}' is estimated as 0: they differ no more than chance explains."
                )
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
                Methods = [$"{GlmVariant.Of(family).Title} with a random intercept for each {group.Name} was fitted by {method}"],
            }
        ).ToFindings(
            $"{GlmVariant.Of(family).Title} with a random intercept",
            details,
            spread,
            $"Fitted by {method}; AIC {aic:0.0}. Intervals and tests assume many groups."
        );
    }
}
