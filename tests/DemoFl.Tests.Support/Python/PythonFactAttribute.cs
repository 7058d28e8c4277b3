using System.Collections.Concurrent;

namespace DemoFl.Tests;

/// <summary>A test that runs Debian's Python with some of its packages; skipped, with the reason, where they are missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class PythonFactAttribute : FactAttribute
{
    private static readonly ConcurrentDictionary<string, bool> Found = new();

    /// <param name="modules">The modules that must import.</param>
    public PythonFactAttribute(params string[] modules)
    {
        if (!File.Exists(Interpreter.Path) || !modules.All(m => Found.GetOrAdd(m, Interpreter.Imports)))
        {
            Skip = $"Needs {string.Join(", ", modules)} for {Interpreter.Path}: run scripts/test-deps --python.";
        }
    }

    public bool NeedsLinux
    {
        get;
        set
        {
            field = value;
            Skip = value && !OperatingSystem.IsLinux() ? "Needs Linux." : Skip;
        }
    }
}
