namespace DemoFl.Measurements.Statistics;

/// <summary>Gaussian noise for synthetic data.</summary>
internal static class Gaussian
{
    /// <summary>Draws a value with mean 0 by the Box-Muller transform, which takes two uniform values.</summary>
    public static double Draw(Random random, double sigma = 1)
    {
        double radius = Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()));
        double angle = 2 * Math.PI * random.NextDouble();
        return sigma * radius * Math.Cos(angle);
    }
}
