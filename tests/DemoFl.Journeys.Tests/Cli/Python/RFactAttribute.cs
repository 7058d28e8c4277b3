namespace DemoFl.Cli.Tests.Python;

/// <summary>A test in which Python compares results with Debian's R; skipped, with the reason, where either is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RFactAttribute : FactAttribute
{
    public RFactAttribute(string package = "sandwich") =>
        Skip = RPackagesFactAttribute.Lacking("survival", package) ?? new PythonFactAttribute("pandas").Skip;
}
