using MathNet.Numerics;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>Tests and effect sizes that compare groups, from their sufficient statistics.</summary>
internal static class Inference
{
    /// <summary>The 97.5 % quantile of the standard normal distribution.</summary>
    public const double Z = 1.959963984540054;

    /// <summary>Welch's t-test for two groups, one-way ANOVA for more.</summary>
    public static TestResult OfMeans(GroupMoments[] groups)
    {
        if (groups is [var a, var b])
        {
            double u = a.Variance / a.Count;
            double v = b.Variance / b.Count;
            double t = (a.Mean - b.Mean) / Math.Sqrt(u + v);

            // The Welch-Satterthwaite equation.
            double spread = (u * u / (a.Count - 1)) + (v * v / (b.Count - 1));
            double freedom = (u + v) * (u + v) / spread;
            return new TestResult("Welch's t", t, freedom, new StudentDistribution(freedom).Tails(t));
        }

        var all = GroupMoments.Pool(groups);
        return OfSquares("ANOVA", groups.Sum(group => group.Squares) / all.Squares, groups.Length - 1, all.Count - groups.Length);
    }

    /// <summary>The F test of terms that leave a share of the squares unexplained.</summary>
    public static TestResult OfSquares(string name, double unexplained, double freedom, double residualFreedom)
    {
        unexplained = Math.Clamp(unexplained, 0, 1);
        double p = double.IsNaN(unexplained) ? double.NaN : SpecialFunctions.BetaRegularized(residualFreedom / 2, freedom / 2, unexplained);
        return new TestResult(name, (1 - unexplained) / freedom / (unexplained / residualFreedom), freedom, p);
    }

    /// <summary>Pearson's test of independence, without continuity correction. The counts are by group and then by category.</summary>
    public static TestResult OfCounts(long[][] groups)
    {
        double total = groups.Sum(group => group.Sum());
        double statistic = 0;
        foreach (long[] group in groups)
        {
            foreach (var (category, observed) in group.Index())
            {
                long inCategory = groups.Sum(other => other[category]);
                double expected = group.Sum() / total * inCategory;
                statistic += Math.Pow(observed - expected, 2) / expected;
            }
        }

        int freedom = (groups.Length - 1) * (groups[0].Length - 1);
        return TestResult.ChiSquared("chi-squared", statistic, freedom);
    }

    /// <summary>The absolute standardised mean difference, averaged over all pairs of groups as in R's tableone.</summary>
    public static double Smd(GroupMoments[] groups) => OverPairs(groups, (a, b) =>
        {
            double pooledVariance = (a.Variance + b.Variance) / 2;
            return Math.Abs(a.Mean - b.Mean) / Math.Sqrt(pooledVariance);
        });

    /// <summary>
    /// Its multinomial form (Yang and Dalton, SAS Global Forum 2012, paper 335); infinite if two groups share no category.
    /// </summary>
    public static double Smd(double[][] groups)
    {
        if (groups[0].Length < 2 || groups.Any(group => group.Sum() == 0))
        {
            return double.NaN;
        }

        if (OverPairs(groups, (a, b) => a.Zip(b, Math.Min).Sum() == 0 ? 1 : 0) > 0)
        {
            return double.PositiveInfinity;
        }

        var shares = Array.ConvertAll(groups, group => CreateVector.DenseOfEnumerable(group.Skip(1)) / group.Sum());
        return OverPairs(shares, (p, q) =>
        {
            var covariance = (CreateMatrix.DenseOfDiagonalVector(p + q) - p.OuterProduct(p) - q.OuterProduct(q)) / 2;
            return Math.Sqrt((p - q) * covariance.PseudoInverse() * (p - q));
        });
    }

    private static double OverPairs<T>(T[] groups, Func<T, T, double> measure) =>
        groups.SelectMany((_, i) => groups.Skip(i + 1), measure).Average();
}
