using System.Runtime.InteropServices;

namespace DemoFl.JobCode;

/// <summary>The relay and the agent wait for pipes that cannot be cancelled. Each wait has a thread, which ends with the process.</summary>
internal static class BlockingWork
{
    public static void Start(Action work, Action<Exception> failed)
    {
        new Thread(Run) { IsBackground = true }.Start();

        void Run()
        {
            try
            {
                work();
            }
            catch (Exception e)
            {
                failed(e);
            }
        }
    }

    /// <summary>Replaces the sudden end on a signal, so that the process can clean up. The caller keeps the result alive.</summary>
    public static PosixSignalRegistration[] OnSignals(Action stop)
    {
        PosixSignal[] signals = [PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGHUP];
        return Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, Handle));

        void Handle(PosixSignalContext context)
        {
            context.Cancel = true;
            stop();
        }
    }
}
