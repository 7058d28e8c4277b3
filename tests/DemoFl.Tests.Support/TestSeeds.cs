using System.Globalization;

namespace DemoFl.Tests;

/// <summary>
/// The seeds of generated tests. They are fixed, so that an unrelated commit cannot fail. DEMOFL_FIRST_SEED shifts them, and the filter
/// <c>Seeds=Shifted</c> selects the tests that must pass with any value.
/// </summary>
internal static class TestSeeds
{
    /// <summary>The first seed, from 0 to 2,000,000,000.</summary>
    public static int First { get; } =
        Environment.GetEnvironmentVariable("DEMOFL_FIRST_SEED") is { Length: > 0 } given
            ? int.Parse(given, NumberStyles.None, CultureInfo.InvariantCulture)
            : 0;

    /// <summary>The line that a failure prints.</summary>
    public static string HowToRepeat => $"To repeat: DEMOFL_FIRST_SEED={First} scripts/test --filter Seeds=Shifted";
}
