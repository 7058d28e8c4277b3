using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>LearningChain's synthetic data: points on a sphere, separated by a hyperplane through the origin.</summary>
internal static class Sphere
{
    private const int Dimensions = 10;
    private const int Points = 30_000;

    public static TrainTest Draw(int seed)
    {
        var random = new Random(seed);
        double[] plane = Normal(random);
        return new TrainTest(Part(), Part());

        Dataset Part()
        {
            float[] features = new float[Points * Dimensions];
            int[] labels = new int[Points];
            for (int i = 0; i < Points; i++)
            {
                double[] x = Normal(random);
                double length = Math.Sqrt(x.Sum(v => v * v));
                for (int d = 0; d < Dimensions; d++)
                {
                    features[(i * Dimensions) + d] = (float)(x[d] / length);
                }

                labels[i] = x.Zip(plane, (a, b) => a * b).Sum() > 0 ? 1 : 0;
            }

            return new Dataset(new InputShape(1, 1, Dimensions), 2, features, labels);
        }
    }

    private static double[] Normal(Random random) => [.. Enumerable.Range(0, Dimensions).Select(_ => Gaussian.Draw(random))];
}
