using System.Diagnostics;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Programs of others that these tests run, where they are installed.</summary>
internal static class Programs
{
    /// <summary>What renders overlays: kustomize itself, or the one in kubectl.</summary>
    public static string[]? Kustomize => IsThere("kustomize") ? ["kustomize", "build"] : IsThere("kubectl") ? ["kubectl", "kustomize"] : null;

    public static bool IsThere(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Any(folder => File.Exists(Path.Combine(folder, program)));

    /// <summary>Runs one to its end, however long that takes.</summary>
    public static Task<(int ExitCode, string Output, string Error)> RunAsync(string[] command, string input = "", Action<ProcessStartInfo>? with = null)
    {
        var start = new ProcessStartInfo(command[0], command[1..]);
        with?.Invoke(start);
        return Started.RunAsync(start, input, Timeout.InfiniteTimeSpan);
    }
}

/// <summary>A test that runs a program of others; skipped where it is not.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ProgramTheoryAttribute : TheoryAttribute
{
    public ProgramTheoryAttribute(string program) => Skip = Programs.IsThere(program) ? null : $"Needs {program}.";
}

/// <summary>A test that renders an overlay; skipped where neither kustomize nor kubectl is.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class KustomizeFactAttribute : FactAttribute
{
    public KustomizeFactAttribute() => Skip = Programs.Kustomize is null ? "Needs kustomize 5, by itself or in kubectl." : null;
}

/// <summary>A test that renders the overlays; skipped where neither kustomize nor kubectl is, or another program that it runs is not.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class KustomizeTheoryAttribute : TheoryAttribute
{
    public KustomizeTheoryAttribute(params string[] programs) => Skip = Programs.Kustomize is null
        ? "Needs kustomize 5, by itself or in kubectl."
        : Array.Find(programs, p => !Programs.IsThere(p)) is { } missing ? $"Needs {missing}." : null;
}
