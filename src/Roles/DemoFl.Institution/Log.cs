using DemoFl.Protocol;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution;

/// <summary>Every log line of an institution beside those of its coordinator and its node, with a stable id. Never a key, a token, a share or an update.</summary>
internal static partial class Log
{
    [LoggerMessage(204, LogLevel.Information, "{Name} coordinates")]
    public static partial void Follows(ILogger logger, string name);

    [LoggerMessage(205, LogLevel.Information, "This institution coordinates, from round {Round} on")]
    public static partial void TookOffice(ILogger logger, Round round);

    [LoggerMessage(206, LogLevel.Information, "This institution is no longer the coordinator")]
    public static partial void LeftOffice(ILogger logger);

    [LoggerMessage(207, LogLevel.Warning, "This institution's node cannot reach the coordinator: {Reason}")]
    public static partial void NodeAlone(ILogger logger, string reason);
}
