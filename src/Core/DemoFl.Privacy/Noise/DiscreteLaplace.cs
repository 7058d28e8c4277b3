namespace DemoFl.Privacy;

/// <summary>
/// The discrete Laplace distribution: integers with probability proportional to exp(-|x| * <paramref name="Numerator"/> /
/// <paramref name="Denominator"/>). Added to a count, it gives differential privacy with epsilon = Numerator / Denominator.
/// </summary>
/// <param name="Numerator">The numerator of epsilon; at least 1.</param>
/// <param name="Denominator">The denominator of epsilon; at least 1.</param>
internal readonly record struct DiscreteLaplace(uint Numerator, uint Denominator)
{
    /// <summary>Epsilon, as a number.</summary>
    public double Epsilon => (double)Numerator / Denominator;

    /// <summary>Draws an exact sample (Canonne, Kamath, Steinke 2020, algorithm 2).</summary>
    public long Draw(RandomDraws draws)
    {
        while (true)
        {
            uint rest = draws.Below(Denominator);
            if (!draws.ExpMinus(rest, Denominator))
            {
                continue;
            }

            long wholes = 0;
            while (draws.ExpMinus(1, 1))
            {
                wholes++;
            }

            long size = (rest + (Denominator * wholes)) / Numerator;
            bool isNegative = draws.Below(2) == 1;
            if (!isNegative || size != 0)
            {
                return isNegative ? -size : size;
            }
        }
    }

    /// <summary>
    /// A Chernoff bound that the sum of this many samples reaches with probability at most 1 / <paramref name="rarity"/>.
    /// </summary>
    public long Bound(int draws, double rarity)
    {
        double decay = Math.Exp(-Epsilon),
            least = double.PositiveInfinity;
        for (int step = 1; step < 100; step++)
        {
            double slope = Epsilon * step / 100;
            double upperFactor = 1 - (decay * Math.Exp(slope));
            double lowerFactor = 1 - (decay * Math.Exp(-slope));
            double moment = Math.Pow(1 - decay, 2) / (upperFactor * lowerFactor);
            least = Math.Min(least, ((draws * Math.Log(moment)) + Math.Log(rarity)) / slope);
        }

        // Round first: processors differ in the last bits, and all nodes must compute the same bound.
        return (long)Math.Ceiling(Math.Round(least, 6));
    }
}
