using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Cli.Tests.Manual;

[Long]
public sealed class SiteTests
{
    [Fact]
    public async Task Site_OfTheManual_BuildsWithoutAWarning()
    {
        Assert.SkipUnless(Programs.IsThere("mkdocs"), "Needs MkDocs: run scripts/test-deps --site.");

        await Programs.RunAsync([Path.Combine(Repository.Root, "scripts", "docs"), "site"]).SucceededAsync();
    }
}
