using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Output;

/// <summary>
/// The progress of a query, whose rounds have no figures to show. A terminal has one line, which is overwritten and erased on disposal.
/// Other output gets a line at most every ten seconds.
/// </summary>
internal sealed class QueryProgress(TextWriter output, bool isTerminal, TimeProvider clock) : IRunDisplay, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private long _lastLine = clock.GetTimestamp();
    private int _width;

    public void Event(RunLine happened, string text, string json)
    {
        if (happened is RunLine.WaitingForNodes)
        {
            Show($"  {text}");
        }
        else if (text.Length > 0)
        {
            Erase();
            output.WriteLine($"  {text}");
        }
    }

    public void Round(ReportedRound row, string json) =>
        Show($"  {row.Intersection} sites have answered round {row.Round}{RunLines.ProgressNote(row.Progress, row.Round)}");

    public void Dispose() => Erase();

    private void Show(string status)
    {
        if (isTerminal)
        {
            output.Write($"\r{status.PadRight(_width)}");
            _width = status.Length;
        }
        else if (clock.GetElapsedTime(_lastLine) >= Interval)
        {
            output.WriteLine(status);
            _lastLine = clock.GetTimestamp();
        }
    }

    private void Erase()
    {
        if (_width > 0)
        {
            output.Write($"\r{new string(' ', _width)}\r");
            _width = 0;
        }
    }
}
