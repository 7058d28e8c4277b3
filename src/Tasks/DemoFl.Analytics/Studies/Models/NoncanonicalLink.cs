namespace DemoFl.Analytics.Studies;

/// <summary>
/// The log link for a distribution whose canonical link is another. The observed information then differs from the expected one. Steps take
/// the former, with which they converge quadratically, and standard errors the latter, as in R.
/// </summary>
internal abstract record NoncanonicalLink
{
    /// <summary>Whether a row's weight is that of the expected information.</summary>
    public bool IsExpected { get; init; }

    /// <summary>The bound that every linear predictor must stay below.</summary>
    public virtual double MaxPredictor => double.PositiveInfinity;

    /// <summary>The residual is the row's score.</summary>
    public abstract RowFit FitOf(double target, double predictor);

    /// <summary>A risk. One of 1 or more has no likelihood, so a site withholds its sums, and the step is halved.</summary>
    public sealed record OfRisk : NoncanonicalLink
    {
        public override double MaxPredictor => 0;

        public override RowFit FitOf(double target, double predictor)
        {
            double risk = Math.Exp(predictor);
            if (!(risk < 1))
            {
                return new RowFit(double.NaN, double.NaN, double.NaN);
            }

            double odds = risk / (1 - risk);
            double observed = (1 - target) * odds / (1 - risk);
            double deviance = 2 * (LogRatio(target, risk) + LogRatio(1 - target, 1 - risk));
            return new RowFit((target - risk) / (1 - risk), IsExpected ? odds : observed, deviance);
        }
    }

    /// <summary>A negative binomial count, whose variance is its mean plus its squared mean over theta.</summary>
    public sealed record OfCount(double Theta) : NoncanonicalLink
    {
        public override RowFit FitOf(double target, double predictor)
        {
            double mean = Math.Exp(Math.Min(predictor, RowFit.LargestLog));
            double share = Theta / (Theta + mean);
            double expected = mean * share;
            double observed = expected * (Theta + target) / (Theta + mean);
            double deviance = 2 * (LogRatio(target, mean) - LogRatio(Theta + target, Theta + mean));
            return new RowFit((target - mean) * share, IsExpected ? expected : observed, deviance);
        }
    }

    private static double LogRatio(double observed, double fitted) => observed > 0 ? observed * Math.Log(observed / fitted) : 0;
}
