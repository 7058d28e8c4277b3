using System.Diagnostics;

namespace DemoFl.Interop.Tests;

/// <summary>Runs third-party programs.</summary>
internal static class Peer
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>The folder of the Node.js scripts, where scripts/test-deps installs their dependencies.</summary>
    public static readonly string NodeFolder = Path.Combine(Repository.Root, "tests", "DemoFl.Journeys.Tests", "Interop", "Node");

    /// <summary>Runs a program to completion.</summary>
    public static Task<(int ExitCode, string Output, string Errors)> RunAsync(string program, params string[] arguments) =>
        Started.RunAsync(new ProcessStartInfo(program, arguments) { WorkingDirectory = NodeFolder }, patience: Patience);
}
