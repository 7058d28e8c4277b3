using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;

namespace DemoFl.Cli.Output;

/// <summary>Omits the protocol's routine steps. An election is shown only between a failure and the next committed round.</summary>
internal sealed class QuietDisplay(IRunDisplay display) : IRunDisplay
{
    private bool _isRecovering;

    public void Event(RunLine happened, string text, string json)
    {
        _isRecovering |= happened is RunLine.LeaderLost or RunLine.Aborted;
        if (_isRecovering || !IsRoutine(happened))
        {
            display.Event(happened, text, json);
        }
    }

    public void Round(ReportedRound row, string json)
    {
        _isRecovering = false;
        display.Round(row, json);
    }

    private static bool IsRoutine(RunLine happened) =>
        happened is RunLine.Listening { Pages: null } or RunLine.LeadersSeated or RunLine.KeysReady { Absent: 0 } or RunLine.TenureOver;
}
