using Microsoft.Extensions.Logging;

namespace DemoFl.Mesh;

/// <summary>Log messages about connections between institutions, with stable ids. Never a key, a token, a share or an update.</summary>
internal static partial class Log
{
    [LoggerMessage(201, LogLevel.Information, "{Name} cannot be reached: {Reason}")]
    public static partial void Unreachable(ILogger logger, string name, string reason);

    [LoggerMessage(202, LogLevel.Error, "{Name} does not take part in the same run: {Reason}")]
    public static partial void Estranged(ILogger logger, string name, string reason);

    [LoggerMessage(203, LogLevel.Information, "The model of round {Round} did not come from {Peer}: {Reason}")]
    public static partial void NotSupplied(ILogger logger, Round round, NodeId peer, string reason);
}
