namespace DemoFl.Learning.Tests.Training;

/// <summary>Plain federated averaging (McMahan et al., 2017), in one process and without any protection.</summary>
internal static class FedAvg
{
    /// <summary>The mean of the parties' parameters, weighted by their sample counts.</summary>
    public static float[] WeightedMean(IReadOnlyList<float[]> parameters, IReadOnlyList<long> sampleCounts)
    {
        float[] mean = new float[parameters[0].Length];
        for (int i = 0; i < mean.Length; i++)
        {
            double sum = parameters.Zip(sampleCounts, (own, count) => count * (double)own[i]).Sum();
            mean[i] = (float)(sum / sampleCounts.Sum());
        }

        return mean;
    }
}
