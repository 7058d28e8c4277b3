using DemoFl.Learning;
using DemoFl.V1;

namespace DemoFl.Coordinator.Reports;

/// <summary>The progress and metrics in a federation's status, for terminals and pages.</summary>
internal static class StatusFigures
{
    /// <summary>The phase of a service that has no unfinished job.</summary>
    internal const string IdlePhase = "Idle";

    /// <summary>The progress in the task's own unit, or else in protocol rounds.</summary>
    public static string Progress(FederationStatus status) => $"{Committed(status)} committed, round number {status.Round}";

    /// <summary>The accuracy, followed by the loss.</summary>
    public static string Accuracy(FederationStatus status)
    {
        if (!double.IsNaN(status.Accuracy))
        {
            return $"{NumberText.Percent(status.Accuracy)}, loss {NumberText.Of(status.Loss)}";
        }

        if (status.Loss > 0)
        {
            return $"not measured, loss {NumberText.Of(status.Loss)}";
        }

        return "not evaluated yet";
    }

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

    /// <summary>A run that has ended is shown without its limit, which a fit that converges does not reach.</summary>
    private static string Committed(FederationStatus status)
    {
        var own = FromWire(status.Progress);
        if (status.Phase is IdlePhase or nameof(CoordinatorPhase.Finished))
        {
            int done = own?.Done ?? (int)status.RoundsCommitted;
            string unit = own?.Unit ?? "round";
            return done == 1 ? $"1 {unit}" : $"{done} {unit}s";
        }

        return own is not null && (own.Done != status.RoundsCommitted || own.Total != status.RoundsWanted)
            ? own.ToString()
            : $"{status.RoundsCommitted} of {status.RoundsWanted}";
    }
}
