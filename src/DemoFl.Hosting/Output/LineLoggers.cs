using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Hosting.Output;

/// <summary>Logs to a thread-safe writer. The framework's console logger can write only to the streams of the process.</summary>
internal sealed class LineLoggers(TextWriter writer, LineFormatter formatter) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => new Logger(categoryName, writer, formatter);

    public void Dispose() { }

    private sealed class Logger(string category, TextWriter writer, LineFormatter lines) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            try
            {
                lines.Write(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter), writer);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException or ArgumentException)
            {
                // Standard error is closed, full or at its size limit, which must not stop the work that is being logged.
            }
        }
    }
}
