using Microsoft.Extensions.Logging;

namespace DemoFl.Node;

/// <summary>Reports the findings that every round of a job may make again. Thread-safe.</summary>
/// <param name="logger">The reader in a program that has no sink.</param>
internal sealed class RoundDiagnostics(ILogger logger)
{
    private readonly DiagnosticSink _withoutHost = new(logger.Report);

    /// <summary>Reports a round's failure. Returns false for a repeat and without a sink, and the caller then logs it.</summary>
    public static bool TryShow(Diagnostic diagnostic) =>
        DiagnosticSink.Current is { } sink && (sink.TryAdd(diagnostic) || sink.Ignored.Contains(diagnostic.Code));

    /// <summary>Adds the diagnostic to the current sink. Without one, it is logged unless it is a repeat.</summary>
    public void Report(Diagnostic diagnostic) => (DiagnosticSink.Current ?? _withoutHost).Add(diagnostic);
}
