namespace DemoFl.Analytics.Studies;

/// <summary>A likelihood of one number.</summary>
internal interface ILikelihood
{
    /// <summary>Its logarithm, up to a constant; minus infinity where the number is impossible.</summary>
    double LogAt(double point);
}

/// <summary>
/// Draws a number whose prior is normal, by slice sampling with shrinkage (Neal, Annals of Statistics 31, 2003). It still moves if the
/// likelihood is so narrow, or so far in the prior's tail, that rejection sampling would hardly ever accept.
/// </summary>
/// <param name="random">The source of draws.</param>
/// <param name="steps">The steps of each draw.</param>
internal sealed class SliceSampler(Random random, int steps)
{
    /// <summary>The first interval, in standard deviations of the prior. It is wide enough to reach a tail or a second mode.</summary>
    private const double Width = 10;

    /// <summary>Each failure about halves the interval, so only rounding can use these up.</summary>
    private const int MaxTries = 60;

    public double Draw(double current, double mean, double deviation, ILikelihood likelihood)
    {
        double density = LogDensityAt(current);
        for (int step = 0; step < steps; step++)
        {
            double level = density + Math.Log(1 - random.NextDouble());
            double low = current - (Width * deviation * random.NextDouble());
            double high = low + (Width * deviation);
            for (int tries = 0; tries < MaxTries; tries++)
            {
                double proposal = low + ((high - low) * random.NextDouble());
                double proposed = LogDensityAt(proposal);
                if (proposed > level)
                {
                    current = proposal;
                    density = proposed;
                    break;
                }

                (low, high) = proposal < current ? (proposal, high) : (low, proposal);
            }
        }

        return current;

        double LogDensityAt(double point)
        {
            double distance = (point - mean) / deviation;
            return likelihood.LogAt(point) - (distance * distance / 2);
        }
    }
}
