namespace DemoFl.Learning;

/// <summary>The regression sums of the evaluation round up to release 3: a <see cref="NumberTally"/> in the target's scale.</summary>
internal static class Release3Errors
{
    public const int Words = NumberTally.Length;

    public static long[] Measure(Model model, ReadOnlySpan<float> parameters, Dataset heldOut, CancellationToken cancellation) =>
        heldOut.Count == 0
            ? new long[Words]
            : Evaluator.Tally(model, parameters, heldOut, cancellation, Environment.ProcessorCount).ToIntegers();

    public static RegressionMetrics Read(long[] sum, TargetScale scale)
    {
        var tally = (NumberTally)MeasureTally.FromIntegers(1, sum, scale.Scale);
        return new RegressionMetrics(tally.Count, tally.Rmse, tally.Mae, tally.R2);
    }
}
