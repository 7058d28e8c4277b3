using System.Globalization;
using System.Runtime.InteropServices;
using DemoFl.Tables;
using DemoFl.Wire;

namespace DemoFl.Cli;

/// <summary>
/// Reports the progress of slow table reads, and cancels them after SIGTERM or Ctrl-C. A read that takes less than a second is left
/// alone, so that a node which is shutting down can still finish its round.
/// </summary>
internal sealed class ReadingMonitor : IDisposable
{
    private const int FirstReportSeconds = 3,
        ReportEverySeconds = 10;

    /// <summary>The first report needs this many rows, so that a small table on a busy machine stays quiet.</summary>
    private const int FirstReportRows = 10_000;

    private readonly PosixSignalRegistration[] _signals;
    private volatile bool _isStopping;

    public ReadingMonitor()
    {
        _signals = [PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop), PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop)];
        TableRead.Started += Watch;
    }

    public void Dispose()
    {
        TableRead.Started -= Watch;
        Array.ForEach(_signals, signal => signal.Dispose());
    }

    private void Stop(PosixSignalContext context) => _isStopping = true;

    private void Watch(TableRead read) => _ = WatchAsync(read);

    private async Task WatchAsync(TableRead read)
    {
        int reported = 0;
        for (int seconds = 1; !await ChangeSignal.EndsWithinAsync(read.Closed, TimeSpan.FromSeconds(1)); seconds++)
        {
            if (_isStopping)
            {
                read.Cancel();
                return;
            }

            // No rows yet means waiting, for a database say. An unchanged count means that the reader is merely left open.
            bool isDue = seconds % ReportEverySeconds == 0 || (seconds == FirstReportSeconds && read.Rows >= FirstReportRows);
            if (isDue && (read.Rows == 0 || read.Rows > reported))
            {
                reported = read.Rows;
                CommandContext.Current.Error.WriteLine(
                    string.Create(CultureInfo.InvariantCulture, $"Reading {read.Path}: {reported:N0} rows in {seconds} s")
                );
            }
        }
    }
}
