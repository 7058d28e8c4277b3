namespace DemoFl.Learning;

/// <summary>
/// One party's fixed-point contribution to one round: the sum of per-row vectors clipped to an L2 norm, or their clipped mean.
/// </summary>
/// <param name="clip">The L2 clipping norm.</param>
/// <param name="isWhole">Whether to clip the party's mean instead of each row.</param>
internal sealed class ClippedSum(double clip, bool isWhole)
{
    /// <summary>The clipping norm in fixed point, fine enough that discrete Gaussian noise behaves like continuous noise.</summary>
    public const int Steps = GaussianRounds.Sensitivity / 2;

    /// <summary>The L2 sensitivity under replacement of one row or party: twice the clipping norm.</summary>
    public const int MostChange = 2 * Steps;

    private float[] _mean = [];

    /// <summary>Adds a row's vector.</summary>
    /// <param name="vector">The vector.</param>
    /// <param name="rows">The party's row count.</param>
    /// <param name="sum">The accumulator, at least as long as the vector.</param>
    internal void Add(ReadOnlySpan<float> vector, int rows, Span<long> sum)
    {
        if (!isWhole)
        {
            Add(vector, sum);
            return;
        }

        _mean = _mean.Length == 0 ? new float[vector.Length] : _mean;
        for (int i = 0; i < vector.Length; i++)
        {
            _mean[i] += vector[i] / rows;
        }
    }

    /// <summary>Adds the clipped mean, if any. Call after the last row.</summary>
    internal void Finish(Span<long> sum) => Add(_mean, sum);

    private void Add(ReadOnlySpan<float> vector, Span<long> sum)
    {
        double squares = 0;
        foreach (float value in vector)
        {
            squares += (double)value * value;
        }

        // A non-finite vector counts as zero. One unit of slack absorbs the rounding error of this division.
        double factor = double.IsFinite(squares) ? (Steps - 1) / Math.Max(Math.Sqrt(squares), clip) : 0;
        for (int i = 0; i < vector.Length && factor > 0; i++)
        {
            // Truncation never increases the norm, whereas rounding to nearest can (Kairouz, Liu, Steinke 2021).
            sum[i] += (long)(vector[i] * factor);
        }
    }
}
