namespace DemoFl.Learning;

/// <summary>Refuses a strategy that applies momentum or an adaptive step to running statistics.</summary>
internal static class StrategyBuffers
{
    private const float Tolerance = 1e-3f;

    /// <summary>
    /// Requires each variance to stay in the interval from its old value to the parties' mean. Other buffers may belong to the strategy,
    /// as SCAFFOLD's control variate does.
    /// </summary>
    /// <exception cref="UnusableSumException">One has left it.</exception>
    public static void Check(ParameterLayout? layout, ReadOnlySpan<float> before, ReadOnlySpan<float> mean, ReadOnlySpan<float> after)
    {
        foreach (var range in layout?.Buffers.Variances ?? [])
        {
            for (int i = range.Start.Value; i < range.End.Value; i++)
            {
                float averaged = Math.Max(0, before[i] + mean[i]);
                float low = Math.Min(before[i], averaged);
                float high = Math.Max(before[i], averaged);
                if (after[i] < low - (Tolerance * high) || after[i] > high + (Tolerance * high))
                {
                    throw UnusableSumException.Refusal(
                        "the strategy moves running statistics beyond the parties' mean, which damages them. Add the mean update to "
                            + "buffers as it is, without momentum; in Python, round.buffers names them"
                    );
                }
            }
        }
    }
}
