using MathNet.Numerics;

namespace DemoFl.Analytics;

/// <summary>
/// Student's t distribution, or the standard normal for infinite degrees of freedom. Accurate to about 11 significant digits, also far in
/// the tails. Math.NET's incomplete beta function is off by a relative 4e-9 at 100,000 degrees of freedom, and by more above that.
/// </summary>
/// <param name="Freedom">Degrees of freedom, above 0.</param>
internal readonly record struct StudentDistribution(double Freedom)
{
    /// <summary>Above these degrees of freedom, the normal approximation is more accurate and avoids a long continued fraction.</summary>
    private const double Large = 1e5;

    /// <summary>From this argument on, the truncation error of Stirling's series is below double precision.</summary>
    private const double StirlingFrom = 15;

    /// <summary>The normal distribution.</summary>
    public static StudentDistribution Normal => new(double.PositiveInfinity);

    /// <summary>The two-sided tail probability P(|T| ≥ |t|).</summary>
    public double Tails(double t)
    {
        double size = Math.Abs(t);
        if (double.IsNaN(t))
        {
            return double.NaN;
        }

        if (double.IsInfinity(t))
        {
            return 0;
        }

        if (double.IsInfinity(Freedom))
        {
            return SpecialFunctions.Erfc(size / Math.Sqrt(2));
        }

        if (Freedom > Large)
        {
            return SpecialFunctions.Erfc(NormalOf(size) / Math.Sqrt(2));
        }

        return StudentTails(size * size / Freedom);
    }

    /// <summary>The two-sided critical value, such as 1.96 for 0.05 under the normal distribution.</summary>
    /// <param name="tails">The significance level, in (0, 0.3].</param>
    public double Bound(double tails)
    {
        // On this convex function Newton's method converges monotonically from the left, so stop when it no longer increases.
        double bound = 1;
        while (true)
        {
            double next = bound + ((Tails(bound) - tails) / (2 * Density(bound)));
            if (next <= bound * (1 + 1e-15))
            {
                return bound;
            }

            bound = next;
        }
    }

    private double Density(double t)
    {
        if (double.IsInfinity(Freedom))
        {
            return Math.Exp(-t * t / 2) / Math.Sqrt(2 * Math.PI);
        }

        double logGammaRatio = LogGammaHalfStep(Freedom / 2);
        double logDecay = (Freedom + 1) / 2 * Log1P(t * t / Freedom);
        return Math.Exp(logGammaRatio - logDecay) / Math.Sqrt(Freedom * Math.PI);
    }

    /// <summary>
    /// The normal deviate with the same tail probability as <paramref name="t"/> (Hill 1970, Algorithm 395, without terms below 1 /
    /// Freedom^4).
    /// </summary>
    private double NormalOf(double t)
    {
        double less = Freedom - 0.5,
            z = Math.Sqrt(less * Log1P(t * t / Freedom));
        return z + (z * ((z * z) + 3) / (48 * less * less));
    }

    /// <summary>
    /// The two-sided tail probability for ratio = t² / Freedom: the incomplete beta function I(1 / (1 + <paramref name="ratio"/>); Freedom
    /// / 2, 1/2).
    /// </summary>
    private double StudentTails(double ratio)
    {
        double a = Freedom / 2,
            x = 1 / (1 + ratio),
            rest = ratio / (1 + ratio);
        double front = Math.Exp(LogGammaHalfStep(a) - (a * Log1P(ratio))) * Math.Sqrt(rest / Math.PI);
        if (ratio == 0)
        {
            return 1;
        }

        if (x < (a + 1) / (a + 2.5))
        {
            return front * BetaFraction(x, a, 0.5) / a;
        }

        return 1 - (front * BetaFraction(rest, 0.5, a) / 0.5);
    }

    /// <summary>The continued fraction of the incomplete beta function (DLMF 8.17.22), by Lentz's method.</summary>
    private static double BetaFraction(double x, double a, double b)
    {
        double c = 1,
            d = 1 / (1 - ((a + b) * x / (a + 1))),
            value = d;
        for (int m = 1; ; m++)
        {
            double shifted = a + (2 * m);
            double even = m * (b - m) * x / ((shifted - 1) * shifted);
            d = 1 / (1 + (even * d));
            c = 1 + (even / c);
            value *= d * c;
            double odd = -(a + m) * (a + b + m) * x / (shifted * (shifted + 1));
            d = 1 / (1 + (odd * d));
            c = 1 + (odd / c);
            value *= d * c;
            if (Math.Abs((d * c) - 1) < 1e-15)
            {
                return value;
            }
        }
    }

    /// <summary>ln Γ(x + 1/2) - ln Γ(x) for x > 0, without the cancellation of a direct subtraction when x is in the millions.</summary>
    private static double LogGammaHalfStep(double x)
    {
        double steps = 0;
        for (; x < StirlingFrom; x++)
        {
            steps += Math.Log(x / (x + 0.5));
        }

        double r = 1 / (x * x);
        double series = (17.0 / 14336) - (r * 31 / 18432);
        series = (1.0 / 640) - (r * series);
        series = (1.0 / 192) - (r * series);
        series = (1.0 / 8) - (r * series);
        return steps + (0.5 * Math.Log(x)) - (series / x);
    }

    /// <summary>ln(1 + x), exact for small x (Kahan).</summary>
    private static double Log1P(double x)
    {
        double more = 1 + x;
        return more == 1 ? x : Math.Log(more) * (x / (more - 1));
    }
}
