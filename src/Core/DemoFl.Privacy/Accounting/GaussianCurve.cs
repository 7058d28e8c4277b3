namespace DemoFl.Privacy;

/// <summary>The exact (epsilon, delta) curve of the Gaussian mechanism (Balle and Wang 2018, theorem 8).</summary>
/// <param name="Shift">The sensitivity divided by the noise's standard deviation; 0 if nothing is released.</param>
internal readonly record struct GaussianCurve(double Shift)
{
    /// <summary>The continued fraction converges quickly above this value, the series below it.</summary>
    private const double Far = 3;

    /// <summary>Delta for an epsilon, which may be below 0 here.</summary>
    public double DeltaAt(double epsilon)
    {
        if (Shift == 0)
        {
            return Math.Max(0, -double.ExpM1(epsilon));
        }

        // P(Z > near) - exp(epsilon) P(Z > far). The two densities differ by exactly exp(epsilon), so Mills' ratio avoids overflow and
        // cancellation.
        double near = (epsilon / Shift) - (Shift / 2),
            far = near + Shift;
        double scaledFarTail = far > 0 ? Density(near) * MillsRatio(far) : Math.Exp(epsilon) * TailOfNonPositive(far);
        double nearTail = near > 0 ? Density(near) * MillsRatio(near) : TailOfNonPositive(near);
        return Math.Max(0, nearTail - scaledFarTail);
    }

    /// <summary>P(Z > x) for a standard normal Z.</summary>
    public static double Tail(double x) => x < 0 ? 1 - Tail(-x) : Density(x) * MillsRatio(x);

    /// <summary>P(Z > x) for x ≤ 0, by symmetry.</summary>
    private static double TailOfNonPositive(double x) => 1 - (Density(x) * MillsRatio(-x));

    private static double Density(double x) => Math.Exp(-x * x / 2) / Math.Sqrt(2 * Math.PI);

    /// <summary>Mills' ratio: P(Z > x) divided by the density, for x ≥ 0.</summary>
    private static double MillsRatio(double x)
    {
        if (x > Far)
        {
            double fraction = x;
            for (int i = 100; i > 0; i--)
            {
                fraction = x + (i / fraction);
            }

            return 1 / fraction;
        }

        // P(0 < Z < x) divided by the density: x + x^3 / 3 + x^5 / (3 * 5) + ...
        double sum = 0,
            term = x;
        for (int i = 3; term > 1e-18 * sum; i += 2)
        {
            sum += term;
            term *= x * x / i;
        }

        return (0.5 / Density(x)) - sum;
    }
}
