using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Hosting.Output;

/// <summary>
/// Logs to a thread-safe writer, where the framework's console logger can write only to the streams of the process. The lines wait in a
/// queue, so that a paused terminal or a slow log collector does not hold up heartbeats.
/// </summary>
internal sealed class LineLoggers : ILoggerProvider
{
    /// <summary>Beyond so many queued lines, logging waits.</summary>
    private const int MaxQueued = 2500;

    /// <summary>How long disposal waits for a writer that takes no more lines.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly BlockingCollection<string> _queue = new(MaxQueued);
    private readonly LineFormatter _formatter;
    private readonly Thread _writing;

    public LineLoggers(TextWriter writer, LineFormatter formatter)
    {
        _formatter = formatter;
        _writing = new Thread(() => WriteAll(writer)) { IsBackground = true, Name = "log" };
        _writing.Start();
    }

    public ILogger CreateLogger(string categoryName) => new Logger(categoryName, this);

    /// <summary>Writes the queued lines. Later ones are dropped.</summary>
    public void Dispose()
    {
        _queue.CompleteAdding();
        _writing.Join(Patience);
    }

    private void Add<TState>(LogEntry<TState> entry)
    {
        string line = _formatter.Format(entry);
        try
        {
            _queue.Add(line);
        }
        catch (InvalidOperationException)
        {
            // The host has been disposed, and some of its work is still ending.
        }
    }

    private void WriteAll(TextWriter writer)
    {
        foreach (string line in _queue.GetConsumingEnumerable())
        {
            try
            {
                writer.WriteLine(line);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException or ArgumentException)
            {
                // Standard error is closed, full or at its size limit, which must not end the process.
            }
        }
    }

    private sealed class Logger(string category, LineLoggers loggers) : ILogger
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
        ) => loggers.Add(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter));
    }
}
