using DemoFl.Learning;
using DemoFl.V1;

namespace DemoFl.Coordinator.Reports;

/// <summary>The progress and metrics in a federation's status, for terminals and pages.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StatusFigures
{
    /// <summary>The progress in the task's own unit, or else in protocol rounds.</summary>
    public static string Progress(FederationStatus status) =>
        FromWire(status.Progress) is { } own && (own.Done != status.RoundsCommitted || own.Total != status.RoundsWanted)
            ? $"{own} committed, round number {status.Round}"
            : $"{status.RoundsCommitted} of {status.RoundsWanted} committed, round number {status.Round}";

    /// <summary>The accuracy, followed by the loss.</summary>
    public static string Accuracy(FederationStatus status) =>
        !double.IsNaN(status.Accuracy) ? $"{NumberText.Percent(status.Accuracy)}, loss {NumberText.Of(status.Loss)}"
        : status.Loss > 0 ? $"not measured, loss {NumberText.Of(status.Loss)}"
        : "not evaluated yet";

    /// <summary>The progress in a message; null for null.</summary>
    public static TaskProgress? FromWire(ProgressCount? count) => count is null ? null : new((int)count.Done, (int)count.Total, count.Unit);

    internal static ProgressCount? ToWire(TaskProgress? progress) =>
        progress is null
            ? null
            : new()
            {
                Done = (uint)progress.Done,
                Total = (uint)progress.Total,
                Unit = progress.Unit,
            };
}
