namespace DemoFl.Sdk;

/// <summary>Passes the hosts' log entries to the program's logger factory, which it never disposes.</summary>
internal sealed class HostLoggers(ILoggerFactory target, LibraryCall call) : ILoggerFactory, ILoggerProvider
{
    /// <summary>A node's last failure in a round, of which the server gets only a category; empty if there was none.</summary>
    public string LastFailure { get; private set; } = "";

    /// <summary>For a server's web host, whose framework would otherwise log every call.</summary>
    public void Configure(ILoggingBuilder logging) =>
        ConsoleLog.WithoutFramework(logging.SetMinimumLevel(LogLevel.Trace)).AddProvider(this);

    public ILogger CreateLogger(string categoryName) =>
        new Logger(target.CreateLogger(categoryName), categoryName == typeof(Node.Node).FullName, this, call);

    public void AddProvider(ILoggerProvider provider) => target.AddProvider(provider);

    public void Dispose() { }

    private sealed class Logger(ILogger target, bool isOfNode, HostLoggers owner, LibraryCall call) : ILogger
    {
        /// <summary>Each party has its own logger. Its later rounds without a finite update are only logged.</summary>
        private bool _hasWarned;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning || target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (eventId.Name == nameof(Node.Log.CountsAsZero) && !Interlocked.Exchange(ref _hasWarned, true))
            {
                call.Warn($"{formatter(state, exception)}.");
                return;
            }

            if (isOfNode && eventId.Id == Node.Log.WorkFailedId)
            {
                owner.LastFailure = formatter(state, exception);
            }

            if (target.IsEnabled(logLevel))
            {
                target.Log(logLevel, eventId, state, exception, (values, cause) => call.Names.In(formatter(values, cause)));
            }
        }
    }
}
