using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Hosting.Runs;

/// <summary>Shows a run to a person or a program. Called one call at a time.</summary>
internal interface IRunDisplay
{
    /// <summary>Anything but a committed round: its record, and a line for people.</summary>
    void Event(RunLine happened, string text, string json);

    /// <summary>A committed and evaluated round.</summary>
    void Round(ReportedRound row, string json);
}
