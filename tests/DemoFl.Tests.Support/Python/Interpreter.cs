using System.Diagnostics;
using DemoFl.Diagnostics;

namespace DemoFl.Tests;

/// <summary>Debian's Python, with the package of src/python on its path.</summary>
internal static class Interpreter
{
    public const string Path = "/usr/bin/python3";

    /// <summary>The package with its tests and examples.</summary>
    public static readonly string Package = System.IO.Path.Combine(Repository.Root, "src", "python");

    /// <summary>The harness, and the checks that use it.</summary>
    public static readonly string Tools = System.IO.Path.Combine(Repository.Root, "tools", "differential");

    /// <summary>Finds a module without loading it: test discovery calls this, and PyTorch takes seconds to load.</summary>
    public static bool Imports(string module) => Imports(Path, module);

    /// <inheritdoc cref="Imports(string)"/>
    public static bool Imports(string python, string module) =>
        RunInAsync(python, "-c", $"import importlib.util as u; assert u.find_spec('{module}')").GetAwaiter().GetResult().ExitCode == 0;

    /// <summary>Runs to the end.</summary>
    public static Task<(int ExitCode, string Output, string Error)> RunAsync(params string[] arguments) => RunInAsync(Path, arguments);

    /// <summary>Runs another Python to the end.</summary>
    public static Task<(int ExitCode, string Output, string Error)> RunInAsync(string python, params string[] arguments) =>
        Started.RunAsync(Command(python, arguments), patience: TimeSpan.FromMinutes(10));

    /// <summary>A script of this folder.</summary>
    public static string Script(string name) => System.IO.Path.Combine(Repository.Root, "tests", "DemoFl.Journeys.Tests", "Cli", "Python", name);

    public static Started Start(params string[] arguments) => new(Command(Path, arguments));

    private static ProcessStartInfo Command(string python, string[] arguments) =>
        Started.Command(
            python,
            arguments,
            new Dictionary<string, string>
            {
                ["PYTHONPATH"] = $"{Package}:{System.IO.Path.Combine(Package, "examples")}:{Tools}",
                ["PYTHONDONTWRITEBYTECODE"] = "1",
                ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1",
                ["OMP_NUM_THREADS"] = "1",
                ["DEMOFL"] = CommandContext.Current.OwnVariables?.GetValueOrDefault("DEMOFL") ?? $"dotnet {TestedProgram.Path}",
            }
        );
}
