namespace DemoFl.Cli.Tests.Python;

/// <summary>A test in which Python compares results with Debian's R; skipped, with the reason, where either is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RFactAttribute : FactAttribute
{
    private static readonly string[] Packages = ["/usr/lib/R/library/survival", "/usr/lib/R/site-library/sandwich"];

    public RFactAttribute() =>
        Skip = Packages.All(Directory.Exists)
            ? new PythonFactAttribute("pandas").Skip
            : "Needs R with survival and sandwich: run scripts/test-deps --r.";
}
