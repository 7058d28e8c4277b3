namespace DemoFl.JobCode.Tests;

/// <summary>A test that starts a job's code; skipped, with the reason, where bubblewrap or Python cannot.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SandboxFactAttribute : FactAttribute
{
    private static readonly string? Obstacle = Task.Run(() => Sandbox.ObstacleAsync(default)).GetAwaiter().GetResult();

    public SandboxFactAttribute() =>
        Skip = Obstacle is null ? new PythonFactAttribute("grpc", "google.protobuf", "numpy").Skip : $"Needs bubblewrap: {Obstacle}.";
}

/// <inheritdoc cref="SandboxFactAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SandboxTheoryAttribute : TheoryAttribute
{
    public SandboxTheoryAttribute() => Skip = new SandboxFactAttribute().Skip;
}
