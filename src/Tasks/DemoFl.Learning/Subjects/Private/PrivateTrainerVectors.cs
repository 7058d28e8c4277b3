using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// The fixed-point encoding of an external trainer's answers under differential privacy: one value per parameter, then the public number
/// of rows or owners. The size of a sample is never encoded.
/// </summary>
internal static class PrivateTrainerVectors
{
    /// <summary>The relative error that a trainer's clipping may have.</summary>
    private const double ClippingError = 1.0 / 1024;

    /// <summary>The relative error of two roundings to float32.</summary>
    private const double SumError = 1.0 / (1 << 23);

    /// <summary>Clips an owner's whole update. One that is not finite counts as zero.</summary>
    public static long[] OfUpdate(ReadOnlySpan<float> update, NoiseTerms terms)
    {
        long[] answer = new long[update.Length + 1];
        new ClippedSum(terms.Clip, isWhole: false).Add(update, rows: 1, answer);
        answer[^1] = PrivateRounds.RowStepsOf(terms);
        return answer;
    }

    /// <summary>Encodes a sum of clipped gradients. One more example moves it by <see cref="ClippedSum.Steps"/> at most.</summary>
    /// <param name="sum">The sum, finite.</param>
    /// <param name="rows">The size of the whole dataset.</param>
    /// <param name="terms">The run's noise parameters.</param>
    public static long[] OfGradients(ReadOnlySpan<float> sum, long rows, NoiseTerms terms)
    {
        // Rounding two neighbouring sums adds up to one step per coordinate to their distance.
        double scale = (ClippedSum.Steps - Math.Sqrt(sum.Length)) / (terms.Clip * (1 + ClippingError + (rows * SumError)));
        long[] answer = new long[sum.Length + 1];
        for (int i = 0; i < sum.Length; i++)
        {
            answer[i] = (long)Math.Round(sum[i] * scale);
        }

        answer[^1] = checked(rows * PrivateRounds.RowStepsOf(terms));
        return answer;
    }

    /// <summary>Divides a noisy aggregate by the expected batch size, or by the number of owners, and multiplies it by a factor.</summary>
    /// <exception cref="UnusableSumException">There were no rows.</exception>
    public static float[] Mean(long[] sum, NoiseTerms terms, double factor)
    {
        double count = Math.Round((double)sum[^1] / PrivateRounds.RowStepsOf(terms));
        double scale = factor * terms.Clip / (ClippedSum.Steps * terms.SampleRate * count);
        return count >= 1
            ? [.. sum.SkipLast(1).Select(v => (float)(v * scale))]
            : throw new UnusableSumException("the parties have no rows");
    }
}
