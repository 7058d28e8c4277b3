namespace DemoFl.Analytics.Studies;

/// <summary>A value of the key <c>family</c>, which refines one of the three families with a canonical link.</summary>
/// <param name="Name">The value.</param>
/// <param name="Family">The family whose outcomes it takes.</param>
/// <param name="Title">Its name for people.</param>
/// <param name="Ratio">See <see cref="FittedModel.Ratio"/>.</param>
internal sealed record GlmVariant(string Name, RegressionFamily Family, string Title, string? Ratio)
{
    public const string RiskRatio = "risk ratio";

    public static readonly GlmVariant Gaussian = new("gaussian", RegressionFamily.Gaussian, "Linear regression", Ratio: null);
    public static readonly GlmVariant Binomial = new("binomial", RegressionFamily.Binomial, "Logistic regression", "odds ratio");
    public static readonly GlmVariant Poisson = new("poisson", RegressionFamily.Poisson, "Poisson regression", "rate ratio");
    public static readonly GlmVariant LogBinomial = new("log-binomial", RegressionFamily.Binomial, "Log-binomial regression", RiskRatio);
    public static readonly GlmVariant QuasiPoisson = Poisson with { Name = "quasipoisson", Title = "Quasi-Poisson regression" };
    public static readonly GlmVariant NegativeBinomial = Poisson with
    {
        Name = "negative-binomial",
        Title = "Negative binomial regression",
    };

    public static readonly GlmVariant[] All = [Gaussian, Binomial, Poisson, LogBinomial, QuasiPoisson, NegativeBinomial];

    /// <summary>Whether it is the family itself.</summary>
    public bool IsPlain => this == Of(Family);

    /// <summary>Null for <c>auto</c>, and for any other text.</summary>
    public static GlmVariant? Find(string? name) => Array.Find(All, variant => variant.Name == name);

    public static GlmVariant Of(RegressionFamily family) => All.First(variant => variant.Family == family);
}
