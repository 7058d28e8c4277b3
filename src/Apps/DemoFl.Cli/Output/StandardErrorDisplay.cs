using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Output;

/// <summary>A display on standard error. It omits the diagnostics that <c>--diagnostics json</c> has already written there.</summary>
internal sealed class StandardErrorDisplay(IRunDisplay display) : IRunDisplay
{
    public void Event(RunLine happened, string text, string json)
    {
        if (!DiagnosticOptions.WritesJson || RunLine.DiagnosticOf(happened) is null)
        {
            display.Event(happened, text, json);
        }
    }

    public void Round(ReportedRound row, string json) => display.Round(row, json);
}
