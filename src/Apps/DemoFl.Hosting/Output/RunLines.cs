using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Hosting.Output;

/// <summary>A run as plain lines, for terminals without a live table and for logs.</summary>
internal sealed class RunLines(TextWriter output, NodeNames names) : IRunObserver
{
    public void On(CoordinatorEvent happened)
    {
        if (RunLine.Of(happened) is { } told && EventDiagnostics.Admit(told) && EventWords.Of(told, names.Show) is { Length: > 0 } line)
        {
            output.WriteLine(line);
        }
    }

    public void On(RoundReport report)
    {
        output.WriteLine(
            $"round {report.Round}: {report.Intersection} of {report.Parties} parties, {report.Seconds:0.00} s, "
                + $"{Bytes.Show(report.Traffic.Up)} up, {Bytes.Show(report.Traffic.Down)} down, {AboutOf(report)}"
                + ProgressNote(report.Progress, report.Round.Value)
        );

        foreach (string line in HeldOutFigures(report.Subject, report.Plot))
        {
            output.WriteLine(line);
        }
    }

    /// <summary>
    /// The lines that follow the round which evaluates a table's model, and none for another round. A query prints its own result, and
    /// other plots change with every round.
    /// </summary>
    public static IEnumerable<string> HeldOutFigures(string? subject, Plot? plot) =>
        subject == TableRun.Evaluation && plot is not null ? Reporting.PlotText.Of(plot) : [];

    /// <summary>The progress in brackets; empty if there is none yet, or the round number already tells it.</summary>
    public static string ProgressNote(TaskProgress? progress, ulong round) =>
        progress is { Done: > 0 } && (ulong)progress.Done != round ? $" ({progress})" : "";

    private static string AboutOf(RoundReport report) =>
        report switch
        {
            { Subject: { } subject, Loss: double.NaN } => subject,
            { Subject: { } subject } => $"{subject}, {MetricText.Of("", report.Loss, report.Accuracy)}",
            _ => Judged(report),
        };

    private static string Judged(RoundReport report) =>
        ReportedRound.StageOf(report.Stage) is { } stage ? ReportedRound.Measured(stage) : MetricText.OfRound(report);
}
