using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>The kinds of fault that only the checks on the sample find, and their refusal.</summary>
internal static class Mistake
{
    public const string NotASum = "not-a-sum";
    public const string OrderBySite = "order-by-site";
    public const string BasisBySite = "basis-by-site";
    public const string NeverEqual = "never-equal";
    public const string SameSeed = "same-seed";
    public const string DependsOnCalls = "depends-on-calls";

    /// <param name="kind">One of the constants.</param>
    /// <param name="text">Sentences with the cause and the fix.</param>
    public static SampleFailedException Refusal(string kind, string text) =>
        new(new CallFault(kind, text), $"{text} Nothing was sent or charged.");
}
