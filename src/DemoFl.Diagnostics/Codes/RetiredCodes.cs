namespace DemoFl.Diagnostics;

/// <summary>The names of warnings that became refusals or right results. An ignore list may still have them, to no effect.</summary>
internal static class RetiredCodes
{
    public static IReadOnlyList<string> Names { get; } = [];
}
