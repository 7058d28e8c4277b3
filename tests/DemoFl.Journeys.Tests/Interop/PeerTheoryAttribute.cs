namespace DemoFl.Interop.Tests;

/// <summary>A test with another implementation of gRPC; skipped, with the reason, where that is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PeerTheoryAttribute : TheoryAttribute
{
    /// <param name="program">The interpreter to run.</param>
    /// <param name="test">Arguments with which the program succeeds if all dependencies are installed.</param>
    public PeerTheoryAttribute(string program, params string[] test)
    {
        try
        {
            Skip =
                Peer.RunAsync(program, test).GetAwaiter().GetResult().ExitCode == 0
                    ? null
                    : $"Needs gRPC for {program}: run scripts/test-deps.";
        }
        catch (System.ComponentModel.Win32Exception)
        {
            Skip = $"Needs {program}: run scripts/test-deps.";
        }
    }
}
