using static MathNet.Numerics.SpecialFunctions;

namespace DemoFl.Analytics;

/// <summary>One row's contribution to an IRLS iteration.</summary>
/// <param name="Residual">The target minus its fitted mean.</param>
/// <param name="Weight">The variance at that mean; with a canonical link the row's weight in X'WX.</param>
/// <param name="Deviance">The row's deviance.</param>
internal readonly record struct RowFit(double Residual, double Weight, double Deviance)
{
    /// <summary>Caps the log mean above any real count, so that an overshooting step fits the sums and can then be halved.</summary>
    public const double LargestLog = 60;

    /// <param name="family">The distribution family.</param>
    /// <param name="target">The target: a real number, a proportion, or a count.</param>
    /// <param name="effects">The linear predictor x'β.</param>
    public static RowFit Of(RegressionFamily family, double target, double effects) =>
        family switch
        {
            RegressionFamily.Binomial when target is > 0 and < 1 => OfProportion(target, effects),
            RegressionFamily.Binomial => OfOdds(target, effects),
            RegressionFamily.Poisson => OfCount(target, Math.Min(effects, LargestLog)),
            _ => new RowFit(target - effects, 1, (target - effects) * (target - effects)),
        };

    /// <summary>The link function: maps a mean to the linear predictor.</summary>
    public static double EffectsOf(RegressionFamily family, double mean) =>
        family switch
        {
            RegressionFamily.Binomial => Math.Log(mean / (1 - mean)),
            RegressionFamily.Poisson => Math.Log(mean),
            _ => mean,
        };

    /// <summary>The row's saturated log-likelihood, which converts deviance to likelihood.</summary>
    public static double SaturatedLogLikelihood(RegressionFamily family, double target) =>
        family == RegressionFamily.Poisson ? (target > 0 ? target * Math.Log(target) : 0) - target - GammaLn(target + 1) : 0;

    /// <summary>The same for a proportion of several trials, with the binomial coefficient.</summary>
    public static double SaturatedLogLikelihood(double proportion, double trials)
    {
        if (proportion is 0 or 1)
        {
            return 0;
        }

        double events = proportion * trials;
        double arrangements = GammaLn(trials + 1) - GammaLn(events + 1) - GammaLn(trials - events + 1);
        return arrangements - (trials * Entropy(proportion));
    }

    private static double Entropy(double proportion) =>
        -(proportion * Math.Log(proportion)) - ((1 - proportion) * Math.Log(1 - proportion));

    /// <summary>The mean over the trials, less the deviance that even the proportion itself would have.</summary>
    private static RowFit OfProportion(double target, double effects)
    {
        var happened = OfOdds(1, effects);
        var other = OfOdds(0, effects);
        double residual = (target * happened.Residual) + ((1 - target) * other.Residual);
        double deviance = (target * happened.Deviance) + ((1 - target) * other.Deviance);
        return new RowFit(residual, happened.Weight, deviance - (2 * Entropy(target)));
    }

    private static RowFit OfOdds(double target, double effects)
    {
        // Work with the smaller of the two probabilities, because the larger loses precision near 1.
        double small = Math.Exp(-Math.Abs(effects)),
            unlikely = small / (1 + small);
        bool isUnlikely = target > 0 == effects < 0;
        double miss = isUnlikely ? 1 - unlikely : unlikely;
        double residual = target > 0 ? miss : -miss;
        double weight = small / ((1 + small) * (1 + small));
        double logLoss = Math.Log(1 + small) + (isUnlikely ? Math.Abs(effects) : 0);
        return new RowFit(residual, weight, 2 * logLoss);
    }

    private static RowFit OfCount(double target, double effects)
    {
        double mean = Math.Exp(effects);
        double residual = target - mean;
        double logRatioTerm = target > 0 ? target * (Math.Log(target) - effects) : 0;
        return new RowFit(residual, mean, 2 * (logRatioTerm - residual));
    }
}
