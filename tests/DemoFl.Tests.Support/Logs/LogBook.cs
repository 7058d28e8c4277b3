using Microsoft.Extensions.Logging;

namespace DemoFl.Tests;

/// <summary>One line of the log as people would read it.</summary>
internal sealed record LogLine(LogLevel Level, string Category, int Id, string Text);

/// <summary>Keeps every log line from a level on.</summary>
internal sealed class LogBook(LogLevel level) : ILoggerProvider
{
    public EventLog<LogLine> Lines { get; } = new();

    /// <summary>What was logged as an error; whoever owns the book asserts that there is none that it did not expect.</summary>
    public string[] Errors => [.. Lines.All.Where(l => l.Level >= LogLevel.Error).Select(l => l.Text)];

    public void Configure(ILoggingBuilder logging) => logging.SetMinimumLevel(level).AddProvider(this);

    public ILogger CreateLogger(string categoryName) => new Pen(this, categoryName);

    public ILogger<T> CreateLogger<T>() => new Pen<T>(this);

    public void Dispose()
    {
    }

    private class Pen(LogBook book, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= book.Level;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            // Kestrel takes the queue of a connection that has just ended for a full one when a stream of it still had something to say.
            if (IsEnabled(logLevel) && eventId.Name != "Http2QueueOperationsExceeded")
            {
                book.Lines.Add(new LogLine(logLevel, category, eventId.Id, $"{formatter(state, exception)} {exception}"));
            }
        }
    }

    private sealed class Pen<T>(LogBook book) : Pen(book, typeof(T).FullName!), ILogger<T>;

    private LogLevel Level => level;
}
