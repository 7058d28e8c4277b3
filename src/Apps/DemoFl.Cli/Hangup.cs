using System.Runtime.InteropServices;

namespace DemoFl.Cli;

/// <summary>
/// Handles SIGHUP, which would end the process at once and without a word. In a terminal it means that the terminal has closed, and the
/// command stops as on SIGTERM. A process without one gets it from a log rotation or a reload, and continues.
/// </summary>
internal sealed class Hangup : IDisposable
{
    private const int SigTerm = 15;

    private readonly PosixSignalRegistration? _registration;
    private readonly bool _hasTerminal;
    private readonly bool _outputIsTerminal;
    private readonly bool _errorIsTerminal;
    private int _signals;

    public Hangup()
    {
        // Windows ends the processes of a closed console whatever they do.
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        // None of this can be asked once the terminal has closed.
        _hasTerminal = HasControllingTerminal();
        _outputIsTerminal = CommandContext.Current.OutputIsTerminal;
        _errorIsTerminal = CommandContext.Current.ErrorIsTerminal;
        _registration = PosixSignalRegistration.Create(PosixSignal.SIGHUP, On);
    }

    public void Dispose() => _registration?.Dispose();

    private void On(PosixSignalContext context)
    {
        context.Cancel = true;
        if (!_hasTerminal)
        {
            TrySay("Received SIGHUP, and continuing. To stop DemoFl, send SIGTERM.");
            return;
        }

        // The shell and the kernel may each send one, and a second SIGTERM would leave no time for the open round.
        if (Interlocked.Increment(ref _signals) > 1)
        {
            return;
        }

        TrySay("Received SIGHUP, as from a closed terminal, and stopping. To outlast a terminal, start DemoFl with nohup or as a service.");

        // Every write to a closed terminal fails, which would cut the orderly stop short.
        if (_outputIsTerminal)
        {
            Console.SetOut(TextWriter.Null);
        }

        if (_errorIsTerminal)
        {
            Console.SetError(TextWriter.Null);
        }

        _ = Kill(Environment.ProcessId, SigTerm);
    }

    private static void TrySay(string line)
    {
        try
        {
            CommandContext.Current.Error.WriteLine(line);
        }
        catch (IOException)
        {
            // The terminal was the log.
        }
    }

    /// <summary>An exception of <see cref="File.OpenHandle"/> would slow down every start without a terminal.</summary>
    private static bool HasControllingTerminal()
    {
        int descriptor = Open("/dev/tty\0"u8.ToArray(), flags: 0);
        if (descriptor >= 0)
        {
            _ = Close(descriptor);
        }

        return descriptor >= 0;
    }

    [DllImport("libc", EntryPoint = "open")]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);
}
