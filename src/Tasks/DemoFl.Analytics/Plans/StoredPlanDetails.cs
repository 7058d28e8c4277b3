using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;

namespace DemoFl.Analytics.Plans;

/// <summary>A plan's stored request keeps its review only as lines of text.</summary>
internal static class StoredPlanDetails
{
    /// <summary>The line of a review without findings. Stored requests have it, so it must not change.</summary>
    public const string Harmless = "No single row was found to stand out.";

    private const string NewFinding = "New finding";

    /// <summary>Further findings, numbered after those that were added before, and then the lines that are still true.</summary>
    public static IEnumerable<string> With(Ask request, DisclosureFinding[] added)
    {
        int earlier = request.Details.Count(line => line.StartsWith(NewFinding, StringComparison.Ordinal));
        var stillTrue = request.Details.Where(line => line.Trim() != Harmless);
        return FindingWords.Sections(added, NewFinding, first: earlier + 1).Concat(stillTrue);
    }
}
