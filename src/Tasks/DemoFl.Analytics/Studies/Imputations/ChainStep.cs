using System.Text.Json.Serialization;

namespace DemoFl.Analytics.Studies;

/// <summary>The outcome of one round of a chain: new coefficients of one column's model, for every imputation.</summary>
/// <param name="Target">The index among <see cref="ChainDesign.Targets"/>.</param>
/// <param name="Stored">Whether they are drawn; the next <see cref="SiteVariance"/>; and each imputation's sigma and coefficients.</param>
internal sealed record ChainStep(int Target, double[] Stored)
{
    /// <summary>The variance of the sites' intercepts with which a chain begins, relative to the residual variance.</summary>
    public const double FirstSiteVariance = 0.25;

    /// <summary>Whether the coefficients are drawn from their posterior, so that values are imputed. Otherwise the fit goes on.</summary>
    [JsonIgnore]
    public bool IsDraw => Stored[0] == 1;

    /// <summary>The variance of the sites' intercepts in the column's next round.</summary>
    [JsonIgnore]
    public double SiteVariance => Stored[1];

    public static int LengthOf(ChainTarget target, int imputations) => 2 + (imputations * (1 + target.Width));

    /// <summary>The residual standard deviation; 1 for categories.</summary>
    public double SigmaOf(int imputation, int width) => Stored[2 + (imputation * (1 + width))];

    public double[] CoefficientsOf(int imputation, int width) => Stored.AsSpan(3 + (imputation * (1 + width)), width).ToArray();
}
