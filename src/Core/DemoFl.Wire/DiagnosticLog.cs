using Microsoft.Extensions.Logging;

namespace DemoFl.Wire.Logging;

/// <summary>For the public hosts that take a logger, which is the only reader in a program that has no sink.</summary>
internal static partial class DiagnosticLog
{
    /// <summary>Adds the diagnostic to the current sink, or logs it if there is none.</summary>
    public static void Report(this ILogger logger, Diagnostic diagnostic)
    {
        if (DiagnosticSink.Current is { } sink)
        {
            sink.Add(diagnostic);
            return;
        }

        var level = diagnostic.IsWarning ? LogLevel.Warning : LogLevel.Information;
        Write(logger, level, diagnostic.Text, diagnostic.Code);
    }

    /// <summary>Reports even a repeat, for an origin that has its own pace or whose cause can return.</summary>
    public static void ReportAgain(this ILogger logger, Diagnostic diagnostic)
    {
        DiagnosticSink.Current?.Withdraw(diagnostic);
        logger.Report(diagnostic);
    }

    [LoggerMessage(EventId = 300, Message = "{Text} [{Code}]")]
    private static partial void Write(ILogger logger, LogLevel level, string text, string code);
}
