using Microsoft.Extensions.Logging;

namespace DemoFl.Coordinator;

/// <summary>Every log line of a coordinator, with a stable id. Never a key, a token, a share or an update.</summary>
internal static partial class Log
{
    [LoggerMessage(5, LogLevel.Information, "{Event}")]
    public static partial void Happened(ILogger logger, CoordinatorEvent @event);

    [LoggerMessage(6, LogLevel.Critical, "The coordinator stops: {Reason}")]
    public static partial void Fatal(ILogger logger, string reason, Exception exception);

    [LoggerMessage(7, LogLevel.Warning, "Round {Round} cannot be committed: {Reason}")]
    public static partial void CommitFailed(ILogger logger, Round round, string reason);
}
