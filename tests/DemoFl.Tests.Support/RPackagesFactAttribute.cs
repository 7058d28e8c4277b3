namespace DemoFl.Tests;

/// <summary>A test that runs Debian's R with these packages; skipped, with the reason, where one is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RPackagesFactAttribute : FactAttribute
{
    private static readonly string[] Libraries = ["/usr/lib/R/library", "/usr/lib/R/site-library"];

    public RPackagesFactAttribute(params string[] packages) => Skip = Lacking(packages);

    /// <summary>The reason to skip a test; null if R has every package.</summary>
    public static string? Lacking(params string[] packages) =>
        Array.TrueForAll(packages, name => Libraries.Any(library => Directory.Exists(Path.Combine(library, name))))
            ? null
            : $"Needs R with {string.Join(", ", packages)}: run scripts/test-deps --r.";
}
