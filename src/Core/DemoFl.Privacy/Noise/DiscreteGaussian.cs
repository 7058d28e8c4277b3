namespace DemoFl.Privacy;

/// <summary>
/// The discrete Gaussian distribution: integers with probability proportional to exp(-x^2 / (2 * <paramref name="Deviation"/>^2)). Sampling
/// avoids floating point, whose gaps and rounding can leak the true value (Mironov 2012).
/// </summary>
/// <param name="Deviation">The standard deviation, 1 to <see cref="MostDeviation"/>.</param>
internal readonly record struct DiscreteGaussian(uint Deviation)
{
    /// <summary>The maximum standard deviation.</summary>
    public const uint MostDeviation = 1u << 31;

    /// <summary>Draws an exact sample (Canonne, Kamath, Steinke 2020, algorithm 3).</summary>
    public long Draw(RandomDraws draws)
    {
        ArgumentOutOfRangeException.ThrowIfZero(Deviation);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Deviation, MostDeviation);
        while (true)
        {
            // Rejection sampling from a discrete Laplace proposal, proportional to exp(-|x| / Deviation).
            ulong size = draws.Below((ulong)Deviation);
            if (!draws.ExpMinus(size, Deviation))
            {
                continue;
            }

            while (draws.ExpMinus(1u, 1u))
            {
                size += Deviation;
            }

            bool isNegative = draws.Below(2u) == 1;
            UInt128 distance = size > Deviation ? size - Deviation : Deviation - size;
            if (!(isNegative && size == 0) && draws.ExpMinus(distance * distance, 2ul * Deviation * Deviation))
            {
                return isNegative ? -(long)size : (long)size;
            }
        }
    }
}
