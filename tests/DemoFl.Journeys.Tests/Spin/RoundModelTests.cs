using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Spin.Tests;

[Long]
public sealed class RoundModelTests
{
    [Fact]
    public async Task Search_SmallBounds_FindsOnlyTheCounterexamplesOfRemovedRules()
    {
        Assert.SkipUnless(Programs.IsThere("spin"), "Needs Spin: run scripts/test-deps --spin.");

        await Programs.RunAsync([Path.Combine(Repository.Root, "scripts", "verify"), "protocol", "--quick"]).SucceededAsync();
    }
}
