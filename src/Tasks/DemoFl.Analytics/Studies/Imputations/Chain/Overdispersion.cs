using MathNet.Numerics;
using MathNet.Numerics.Distributions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A negative binomial distribution whose variance is m (1 + Linear + Quadratic m) for a mean m (Lindén and Mäntyniemi, 2011).
/// It includes the variances of the families quasipoisson and negative-binomial. A variance below the mean has Efron's double Poisson
/// distribution (JASA 81, 1986). Otherwise the estimate for Poisson counts could err only upwards, which would weaken every effect.
/// </summary>
internal readonly record struct Overdispersion(double Linear, double Quadratic)
{
    /// <summary>The length of the result of <see cref="SumsOf"/>.</summary>
    public const int Sums = 5;

    /// <summary>Below this excess of variance, the gamma functions would cancel.</summary>
    private const double Negligible = 1e-4;

    private const double LeastLinear = -0.8;

    /// <summary>The variance over the mean, less 1.</summary>
    public double ExcessAt(double mean) => Linear + (Quadratic * mean);

    /// <summary>Draws the quadratic term from all sites' sums, and then the linear one given that.</summary>
    public static Overdispersion Draw(double[] sums, Random random)
    {
        double slope = sums[3] / sums[2];
        double spread = Math.Max(sums[4] - (slope * sums[3]), 1e-9 * sums[4]);
        double ofQuadratic = (sums[1] - (slope * sums[0])) / spread;
        double quadratic = Math.Max(0, Normal.Sample(random, ofQuadratic, Math.Sqrt(2 / spread)));
        double ofLinear = (sums[0] / sums[2]) - (slope * quadratic);
        double linear = Normal.Sample(random, ofLinear, Math.Sqrt(2 / sums[2]));
        return linear >= LeastLinear ? new(linear, quadratic) : new(0, Math.Max(0, sums[1] / sums[4]));
    }

    /// <summary>Up to a constant.</summary>
    public double LogLikelihoodOf(double count, double mean)
    {
        double excess = ExcessAt(mean);
        if (excess < Negligible)
        {
            double saturated = count == 0 ? 0 : (count * Math.Log(count)) - count;
            double shortfall = (count * Math.Log(mean)) - mean - saturated;
            return saturated + (shortfall / (1 + excess)) - (Math.Log(1 + excess) / 2);
        }

        double size = mean / excess;
        double arrangements = count == 0 ? 0 : SpecialFunctions.GammaLn(count + size) - SpecialFunctions.GammaLn(size);
        return arrangements + (count * Math.Log(excess)) - ((count + size) * Math.Log(1 + excess));
    }

    /// <summary>
    /// The sums of a regression of the squared residuals on the mean and its square (Breslow, Applied Statistics 33, 1984). A row's weight
    /// is twice the inverse variance of its squared residual, which for a small mean is far above that of a normal residual.
    /// </summary>
    public double[] SumsOf(double[] counts, double[] means)
    {
        double[] sums = new double[Sums];
        for (int row = 0; row < counts.Length; row++)
        {
            double mean = means[row];
            double excess = Math.Max(0, ExcessAt(mean));
            double surplus = (Math.Pow(counts[row] - mean, 2) - counts[row]) / mean;
            double weight = 1 / ((1 + excess) * (1 + excess + (excess * (2 + (3 * excess)) / mean)));
            LikelihoodSums.AddTo(sums, weight, [surplus, surplus * mean, 1, mean, mean * mean]);
        }

        return sums;
    }
}
