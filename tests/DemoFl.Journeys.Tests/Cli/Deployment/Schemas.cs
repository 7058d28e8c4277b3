namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Validates manifests against the Kubernetes and Prometheus operator schemas, using the program in the Node folder.</summary>
internal static class Schemas
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "DemoFl.Journeys.Tests", "Cli", "Deployment", "Node");

    /// <summary>The missing prerequisite, or null.</summary>
    public static string? Missing =>
        Programs.IsThere("node") && Directory.Exists(Path.Combine(Folder, "node_modules", "kubernetes-models"))
            ? null
            : "Needs Node.js and the packages of tests/DemoFl.Journeys.Tests/Cli/Deployment/Node: run scripts/test-deps.";

    /// <summary>Validates each object of a YAML stream against the schema of its kind, with one line per error.</summary>
    public static Task<(int ExitCode, string Output, string Error)> CheckAsync(string objects) =>
        Programs.RunAsync(["node", Path.Combine(Folder, "check.js")], objects);
}

/// <summary>A theory that is skipped unless the schemas and kustomize are available.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SchemaTheoryAttribute : TheoryAttribute
{
    public SchemaTheoryAttribute() => Skip = Programs.Kustomize is null ? "Needs kustomize 5, by itself or in kubectl." : Schemas.Missing;
}
