using System.Reflection;

namespace DemoFl.Cli.Tests.Reference;

public sealed class PublicSurfaceTests
{
    [Fact]
    public void PublicTypes_OfAllProjects_AreThoseOfTheCSharpApi()
    {
        var exported = CSharpPage.PublicTypes.Concat(Assembly.Load("demofl").GetExportedTypes());

        Assert.Equal(CSharpPage.DocumentedNames.Order(), exported.Select(type => type.Name).Order());
    }
}
