namespace DemoFl.Analytics;

/// <summary>The distribution family of a generalised linear model, each with its canonical link.</summary>
internal enum RegressionFamily
{
    /// <summary>A continuous target with the identity link (linear regression).</summary>
    Gaussian,

    /// <summary>A binary target with the logit link (logistic regression).</summary>
    Binomial,

    /// <summary>A count with the log link.</summary>
    Poisson,
}
