using System.Numerics;

namespace DemoFl.Market;

/// <summary>Mean squared error over all validators' rows, computed from masked residuals and correction terms.</summary>
internal static class JointError
{
    /// <summary>Sum of squared masked residuals, with the low bits dropped.</summary>
    internal static BigInteger Squares(IReadOnlyList<BigInteger> opened, int dropped) =>
        opened.Aggregate(BigInteger.Zero, (sum, d) => sum + ((d >> dropped) * (d >> dropped)));

    /// <summary>The published error: three significant digits, in the units of <see cref="Sale.Whole"/>.</summary>
    internal static long Of(BigInteger squares, RegressionOrder order) => Sale.Whole(Rounded(Exact(squares, rows: 1, order)));

    /// <summary>The mean squared error.</summary>
    internal static double Exact(BigInteger squares, int rows, RegressionOrder order) =>
        Math.ScaleB((double)squares, -2 * RegressionValidator.KeptBits(order)) / rows;

    /// <summary>Rounds to three significant digits.</summary>
    public static double Rounded(double error)
    {
        double unit = error > 0 ? Math.Pow(10, Math.Floor(Math.Log10(error)) - 2) : 1;
        return Math.Round(error / unit) * unit;
    }
}
