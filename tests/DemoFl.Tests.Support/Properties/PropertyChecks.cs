using FsCheck;

namespace DemoFl.Tests;

/// <summary>Runs FsCheck from <see cref="TestSeeds.First"/>. By default it takes a new seed in each run.</summary>
internal static class PropertyChecks
{
    /// <summary>SplitMix64's usual increment.</summary>
    private const ulong Gamma = 0x9E3779B97F4A7C15;

    public static void CheckSeeded(this Property property, int cases = 100)
    {
        var config = Config.QuickThrowOnFailure.WithMaxTest(cases).WithQuietOnSuccess(true).WithReplay((ulong)TestSeeds.First, Gamma);
        try
        {
            property.Check(config);
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"The property does not hold. {TestSeeds.HowToRepeat}", e);
        }
    }
}
