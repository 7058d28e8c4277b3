using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Cli.Tests.Manual;

[Long]
public sealed class SiteTests
{
    [PythonFact("mkdocs", "material")]
    public Task Site_OfTheManual_BuildsWithoutAWarning() =>
        Programs.RunAsync([Path.Combine(Repository.Root, "scripts", "docs"), "site"]).SucceededAsync();
}
