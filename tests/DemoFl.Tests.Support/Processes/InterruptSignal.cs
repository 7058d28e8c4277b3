using System.Runtime.InteropServices;

namespace DemoFl.Tests;

/// <summary>
/// A shell starts background jobs with SIGINT ignored. Every descendant inherits that, and .NET then installs no handler,
/// so a program under test would never see Ctrl-C.
/// </summary>
internal static class InterruptSignal
{
    private const int SigInt = 2;
    private const nint Default = 0;
    private const nint Ignored = 1;

    /// <summary>Restores the default action for this process and its future children. An installed handler stays.</summary>
    public static void StopIgnoring()
    {
        // Larger than struct sigaction, which begins with the handler on Linux and macOS.
        var current = new nint[64];
        if (!OperatingSystem.IsWindows() && SigAction(SigInt, 0, current) == 0 && current[0] == Ignored)
        {
            Signal(SigInt, Default);
        }
    }

    [DllImport("libc", EntryPoint = "sigaction")]
    private static extern int SigAction(int signal, nint action, [Out] nint[] previous);

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint Signal(int signal, nint handler);
}
