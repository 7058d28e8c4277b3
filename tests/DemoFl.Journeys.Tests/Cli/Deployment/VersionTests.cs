using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

public sealed class VersionTests
{
    [Theory]
    [InlineData("deploy/container/Containerfile", "-t demofl:")]
    [InlineData("deploy/kubernetes/Chart.yaml", "appVersion: ")]
    [InlineData("deploy/kubernetes/Chart.yaml", "\nversion: ")]
    [InlineData("deploy/kubernetes/overlays/institution/kustomization.yaml", "newTag: ")]
    [InlineData("deploy/kubernetes/overlays/local/kustomization.yaml", "newTag: ")]
    [InlineData("deploy/kubernetes/overlays/production/kustomization.yaml", "newTag: ")]
    [InlineData("src/python/pyproject.toml", "\nversion = \"")]
    public void Version_NamedOutsideTheBuild_IsTheCommands(string file, string prefix)
    {
        var named = Regex.Match(File.ReadAllText(Path.Combine(Repository.Root, file)), $"{prefix}([0-9.]+)");
        Assert.Equal(typeof(ExitCode).Assembly.GetName().Version!.ToString(3), named.Groups[1].Value);
    }
}
