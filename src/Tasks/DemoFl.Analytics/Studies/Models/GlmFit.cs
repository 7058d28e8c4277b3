using System.Text.Json.Nodes;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>A converged generalised linear model without a random intercept, and its goodness of fit.</summary>
/// <param name="Model">The coefficients and their covariance.</param>
/// <param name="Variant">The outcome's distribution.</param>
/// <param name="Strata">The number of intercepts that stay at the sites; 0 without strata, and for a propensity model.</param>
/// <param name="LikelihoodConstant">The part of minus twice the log-likelihood that depends on no parameter.</param>
internal sealed record GlmFit(FittedModel Model, GlmVariant Variant, long Strata, double LikelihoodConstant)
{
    /// <summary>The residual degrees of freedom.</summary>
    public long ResidualFreedom => Rows - Parameters;

    /// <summary>The link; null for the family's canonical one.</summary>
    public NoncanonicalLink? Link { get; init; }

    /// <summary>The theta of a negative binomial model; otherwise null.</summary>
    public NegativeBinomialShape? Shape { get; init; }

    /// <summary>The sum of a quasi-Poisson model's squared Pearson residuals; otherwise null.</summary>
    public double? Pearson { get; init; }

    /// <summary>Whether the variance has a factor that is estimated, so that tests take the t distribution.</summary>
    public bool HasDispersion => Variant == GlmVariant.Gaussian || (Pearson is not null && !Model.IsRobust);

    /// <summary>The factor of the covariance, such as a linear model's residual variance. Robust errors already include it.</summary>
    public double Dispersion => HasDispersion && !Model.IsRobust ? (Pearson ?? Deviance) / ResidualFreedom : 1;

    private long Rows => Model.Study.Counts.Rows;

    private long Parameters => Model.Fit.Columns.Length + Strata;

    /// <summary>For a linear model, the residual sum of squares.</summary>
    private double Deviance => Model.Fit.Deviance;

    private double NullDeviance => Model.Reduced[0].Fit.Deviance;

    public StudyFindings ToFindings()
    {
        var details = new JsonObject
        {
            ["family"] = Model.Family,
            ["deviance"] = Deviance,
            ["nullDeviance"] = NullDeviance,
            ["freedom"] = ResidualFreedom,
        };
        if (Variant == GlmVariant.Gaussian)
        {
            return LinearFindings(details);
        }

        string deviance = $"Deviance {NumberText.Trimmed(Deviance, 6)} on {ResidualFreedom} degrees of freedom";
        if (Pearson / ResidualFreedom is { } dispersion)
        {
            details["dispersion"] = dispersion;
            var scaled = Model with { Criterion = unscaled => unscaled / dispersion, HasLikelihood = false };
            return scaled.ToFindings(Variant.Title, details, $"{deviance}; dispersion {NumberText.Of(dispersion)}.");
        }

        if (Variant == GlmVariant.Poisson && !Model.IsRobust && Deviance > 2 * ResidualFreedom)
        {
            Model.Study.Diagnostics.Add(
                StudyCodes.Overdispersion.Of(
                    "The counts are overdispersed, so the standard errors are too small. "
                        + "Set robust, or set family to quasipoisson or negative-binomial."
                )
            );
        }

        var model = Model with { Criterion = unscaled => unscaled + LikelihoodConstant };
        double aic = model.Criterion(Deviance) + (2 * (Parameters + (Shape is null ? 0 : 1)));
        details["aic"] = JsonOutput.Number(aic);
        if (Shape is not null)
        {
            details["theta"] = Shape.Theta;
            details["thetaError"] = JsonOutput.Number(Shape.Error);
            deviance += $"; theta {NumberText.Of(Shape.Theta)} (std. error {NumberText.Of(Shape.Error)})";
        }

        return model.ToFindings(Variant.Title, details, $"{deviance}; AIC {aic:0.0}.");
    }

    private StudyFindings LinearFindings(JsonObject details)
    {
        var model = Model with { Criterion = squares => (Rows * (1 + Math.Log(2 * Math.PI * squares / Rows))) + LikelihoodConstant };

        // As in R, the residual variance counts as a parameter.
        double aic = model.Criterion(Deviance) + (2 * (Parameters + 1));
        double residualSd = Math.Sqrt(Deviance / ResidualFreedom);
        double unexplained = Deviance / NullDeviance;
        double rSquared = 1 - unexplained;
        long nullFreedom = Rows - (model.Design.HasIntercept ? 1 : Strata);
        double adjustedRSquared = 1 - (unexplained * nullFreedom / ResidualFreedom);
        details["aic"] = JsonOutput.Number(aic);
        details["residualSd"] = JsonOutput.Number(residualSd);
        details["rSquared"] = JsonOutput.Number(rSquared);
        details["adjustedRSquared"] = JsonOutput.Number(adjustedRSquared);

        string within = model.Study.Analysis.Strata is null ? "" : " within strata";
        string summary =
            $"Residual SD {NumberText.Of(residualSd)} on {ResidualFreedom} degrees of freedom; "
            + $"R²{within} {rSquared:0.000}, adjusted {adjustedRSquared:0.000}; AIC {aic:0.0}.";
        return model.ToFindings(Variant.Title, details, summary);
    }
}
