namespace DemoFl.Coordinator.Checks;

/// <summary>Turns the findings of a task and of its checks into events, once for each code and subject. Thread-safe.</summary>
internal sealed class DiagnosticEvents
{
    /// <summary>These have a released kind of event of their own.</summary>
    private static readonly DiagnosticCode[] PreparationLimits =
    [
        TrainingCodes.ScalesNoisy,
        TrainingCodes.ScalesApproximate,
        TrainingCodes.FeatureTooSparse,
    ];

    private readonly Lock _gate = new();
    private readonly HashSet<(string Code, string Subject)> _reported = [];

    /// <summary>The events of those that are neither null nor repeats.</summary>
    public CoordinatorEvent[] NewEvents(IEnumerable<Diagnostic?> diagnostics) =>
        [.. diagnostics.OfType<Diagnostic>().Where(TryAdd).Select(EventOf)];

    private static CoordinatorEvent EventOf(Diagnostic diagnostic) =>
        PreparationLimits.Any(diagnostic.Is)
            ? new CoordinatorEvent.PreparationLimited(diagnostic)
            : new CoordinatorEvent.Warning(diagnostic);

    private bool TryAdd(Diagnostic diagnostic)
    {
        lock (_gate)
        {
            return _reported.Add(diagnostic.Key);
        }
    }
}
