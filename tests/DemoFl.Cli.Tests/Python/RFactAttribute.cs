namespace DemoFl.Cli.Tests.Python;

/// <summary>A test in which Python compares results with Debian's R; skipped, with the reason, where either is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RFactAttribute : FactAttribute
{
    private static readonly string[] Libraries = ["/usr/lib/R/library", "/usr/lib/R/site-library"];

    public RFactAttribute(string package = "sandwich") =>
        Skip = Array.TrueForAll(["survival", package], name => Libraries.Any(library => Directory.Exists(Path.Combine(library, name))))
            ? new PythonFactAttribute("pandas").Skip
            : $"Needs R with survival and {package}: run scripts/test-deps --r.";
}
