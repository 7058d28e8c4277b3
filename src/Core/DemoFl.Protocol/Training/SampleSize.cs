namespace DemoFl.Protocol;

/// <summary>The number of parties that a job's <c>fraction</c> selects.</summary>
internal static class SampleSize
{
    /// <summary>Relative. A fraction is rounded in binary, so that 0.07 times 100 is a little above 7.</summary>
    private const double RoundingError = 1e-14;

    /// <summary>The share of the parties, rounded up.</summary>
    public static int Of(int parties, double fraction) => (int)Math.Ceiling(parties * fraction * (1 - RoundingError));
}
