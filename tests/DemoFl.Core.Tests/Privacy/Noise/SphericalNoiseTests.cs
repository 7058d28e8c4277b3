using System.Security.Cryptography;

namespace DemoFl.Privacy.Tests.Noise;

/// <summary>The privacy guarantee depends on the distribution of the noise's norm and direction.</summary>
[Slow]
public sealed class SphericalNoiseTests
{
    /// <summary>Within 1 % of a Gamma distribution. At this sample size the variance has a standard error of 0.16 %.</summary>
    [Fact]
    public void AddTo_Vector_HasAGammaDistributedLengthAndNoDirection()
    {
        const int Dimensions = 10,
            Draws = 1_000_000,
            Parts = 100;
        var noise = new SphericalNoise(2 / 0.3);
        double[] lengths = new double[Draws],
            mean = new double[Dimensions];
        Parallel.For(0, Parts, part =>
        {
            double[] sum = new double[Dimensions],
                drawn = new double[Dimensions];
            for (int i = part; i < Draws; i += Parts)
            {
                Array.Clear(drawn);
                noise.AddTo(drawn, RandomNumberGenerator.Fill);
                for (int d = 0; d < Dimensions; d++)
                {
                    sum[d] += drawn[d];
                    lengths[i] += drawn[d] * drawn[d];
                }

                lengths[i] = Math.Sqrt(lengths[i]);
            }

            lock (mean)
            {
                for (int d = 0; d < Dimensions; d++)
                {
                    mean[d] += sum[d] / Draws;
                }
            }
        });

        double average = lengths.Average(),
            variance = lengths.Average(l => (l - average) * (l - average));
        Assert.InRange(average / (Dimensions * noise.Scale), 0.99, 1.01);
        Assert.InRange(variance / (Dimensions * noise.Scale * noise.Scale), 0.99, 1.01);

        // Each coordinate's mean has a standard error of scale * sqrt((d + 1) / draws).
        Assert.All(mean, m => Assert.InRange(m / (noise.Scale * Math.Sqrt((Dimensions + 1.0) / Draws)), -6, 6));
    }

    [Fact]
    public void AddTo_Vector_AddsToWhatIsThere()
    {
        double[] vector = [1e9, -1e9];
        new SphericalNoise(1e-3).AddTo(vector, RandomNumberGenerator.Fill);
        Assert.InRange(vector[0], 1e9 - 1, 1e9 + 1);
        Assert.InRange(vector[1], -1e9 - 1, -1e9 + 1);
        Assert.NotEqual([1e9, -1e9], vector);
    }
}
