using DemoFl.Consent;

namespace DemoFl.Analytics.Plans;

/// <summary>A plan's stored request keeps its review only as lines of text.</summary>
internal static class StoredPlanDetails
{
    /// <summary>The line of a review without findings. Stored requests have it, so it must not change.</summary>
    public const string Harmless = "No single row was found to stand out.";

    /// <summary>The lines that are still true after a new finding.</summary>
    public static IEnumerable<string> WithoutHarmless(Ask request) => request.Details.Where(line => line.Trim() != Harmless);
}
