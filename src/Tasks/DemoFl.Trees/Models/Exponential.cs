namespace DemoFl.Trees;

/// <summary>
/// Bit-reproducible exp(x), using only addition and multiplication. The C library's exp varies by platform, and a tree must not depend on
/// which machine holds a row.
/// </summary>
internal static class Exponential
{
    private const double Log2E = 1.4426950408889634,
        Ln2High = 0.6931471803691238,
        Ln2Low = 1.9082149292705877e-10;

    /// <summary>exp(x) with relative error below 1e-14; x is clamped to ±700.</summary>
    public static double Of(double x)
    {
        x = Math.Clamp(x, -700, 700);
        double power = Math.Round(x * Log2E);
        double r = x - (power * Ln2High) - (power * Ln2Low);

        // Taylor series for |r| <= 0.35.
        double sum = 1.0 / 479001600;
        sum = (sum * r) + (1.0 / 39916800);
        sum = (sum * r) + (1.0 / 3628800);
        sum = (sum * r) + (1.0 / 362880);
        sum = (sum * r) + (1.0 / 40320);
        sum = (sum * r) + (1.0 / 5040);
        sum = (sum * r) + (1.0 / 720);
        sum = (sum * r) + (1.0 / 120);
        sum = (sum * r) + (1.0 / 24);
        sum = (sum * r) + (1.0 / 6);
        sum = (sum * r) + 0.5;
        sum = (sum * r) + 1;
        sum = (sum * r) + 1;
        return sum * BitConverter.Int64BitsToDouble(((long)power + 1023) << 52);
    }
}
