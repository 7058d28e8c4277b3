namespace DemoFl.Tests;

/// <summary>The command <c>demofl</c>, as tests start it.</summary>
internal static class TestedProgram
{
    /// <summary>
    /// The assembly's path: the ahead-of-time build that scripts/test names in the environment, or else the one beside the tests.
    /// </summary>
    public static string Path { get; } =
        Environment.GetEnvironmentVariable("DEMOFL_TESTED") is { Length: > 0 } ahead
            ? ahead
            : System.IO.Path.Combine(AppContext.BaseDirectory, "demofl.dll");
}
