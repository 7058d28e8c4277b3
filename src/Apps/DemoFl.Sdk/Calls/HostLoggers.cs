namespace DemoFl.Sdk;

/// <summary>Passes the hosts' log entries to the program's logger factory, which it never disposes.</summary>
internal sealed class HostLoggers(ILoggerFactory target, LibraryCall call) : ILoggerFactory, ILoggerProvider
{
    /// <summary>For a server's web host, whose framework would otherwise log every call.</summary>
    public void Configure(ILoggingBuilder logging) =>
        ConsoleLog.WithoutFramework(logging.SetMinimumLevel(LogLevel.Trace)).AddProvider(this);

    public ILogger CreateLogger(string categoryName) => new Logger(target.CreateLogger(categoryName), call);

    public void AddProvider(ILoggerProvider provider) => target.AddProvider(provider);

    public void Dispose() { }

    private sealed class Logger(ILogger target, LibraryCall call) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (target.IsEnabled(logLevel))
            {
                target.Log(logLevel, eventId, state, exception, (values, cause) => call.Names.In(formatter(values, cause)));
            }
        }
    }
}
