using System.Runtime.InteropServices;
using DemoFl.Wire;

namespace DemoFl.Cli;

/// <summary>
/// Cancels a command on Ctrl-C or SIGTERM. System.CommandLine's own handler crashes on a second signal while a command has not yet
/// awaited anything, such as during a table read, and otherwise blocks the handlers that run after it.
/// </summary>
internal static class Termination
{
    /// <summary>How long a command may take to stop. An orderly stop (nodes, rounds, report) is slow on a busy machine.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(2);

    private const int TerminatedExitCode = 143;

    /// <summary>Returns the command's exit code, or the signal's if the command does not stop in time.</summary>
    public static async Task<int> RunAsync(Func<CancellationToken, Task<int>> command)
    {
        if (!CommandContext.Current.OwnsProcess)
        {
            return await command(CommandContext.Current.Interrupt);
        }

        // Not disposed: a handler may still run after its registration has ended.
        var cancellation = new CancellationTokenSource();
        var signalled = new TaskCompletionSource<Signal>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        return await ExitCodeAsync(command(cancellation.Token), signalled.Task);

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            int exitCode = context.Signal == PosixSignal.SIGINT ? ExitCode.Interrupted : TerminatedExitCode;
            signalled.TrySetResult(new Signal(exitCode, StopSignal.HasListened));
            _ = cancellation.CancelAsync();
        }
    }

    /// <summary>Waits for a command that has started. The signal may have arrived before the command first yielded.</summary>
    public static async Task<int> ExitCodeAsync(Task<int> running, Task<Signal> signalled)
    {
        // A signal during startup may precede the command's own StopSignal, so waiting would be in vain.
        bool isMissed = signalled.IsCompleted && !(await signalled).ReachesCommand;
        if (!isMissed && await Task.WhenAny(running, signalled) != running)
        {
            await ChangeSignal.EndsWithinAsync(running, Grace);
        }

        return running.IsCompleted ? await running : (await signalled).ExitCode;
    }

    /// <summary>The first signal: its exit code, and whether the command's <see cref="StopSignal"/> existed when it arrived.</summary>
    public readonly record struct Signal(int ExitCode, bool ReachesCommand);
}
