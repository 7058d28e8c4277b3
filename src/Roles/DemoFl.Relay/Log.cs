using DemoFl.Protocol;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Cluster;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay;

/// <summary>Every log line of the server beside its coordinator's, with a stable id. Never a key, a token, a share or an update.</summary>
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "Node {Name}-{Node} joined")]
    public static partial void NodeJoined(ILogger logger, string name, NodeId node);

    [LoggerMessage(2, LogLevel.Information, "Node {Name}-{Node} left")]
    public static partial void NodeLeft(ILogger logger, string name, NodeId node);

    [LoggerMessage(EventId = 3, Message = "{What} from {Who} at {Peer} refused ({Kind}): {Reason}")]
    public static partial void Refused(ILogger logger, LogLevel level, string what, string who, string peer, AuditKind kind, string reason);

    [LoggerMessage(110, LogLevel.Information, "Roster version {Version} is in force")]
    public static partial void RosterAdopted(ILogger logger, long version);

    [LoggerMessage(9, LogLevel.Warning, "The audit file can be written again; {Lost} lines were lost")]
    public static partial void AuditResumed(ILogger logger, long lost);

    [LoggerMessage(10, LogLevel.Error, "{Method} failed")]
    public static partial void ServiceFailed(ILogger logger, string method, Exception exception);

    [LoggerMessage(20, LogLevel.Information, "New connections use a new TLS certificate, valid until {NotAfter:u}")]
    public static partial void CertificateRenewed(ILogger logger, DateTimeOffset notAfter);

    [LoggerMessage(30, LogLevel.Information, "User {User}, {Action}: {What}")]
    public static partial void Operated(ILogger logger, string user, string action, string what);

    [LoggerMessage(50, LogLevel.Information, "{Name} coordinates")]
    public static partial void Follows(ILogger logger, string name);

    [LoggerMessage(51, LogLevel.Information, "This server coordinates from round {Round} on")]
    public static partial void TookOffice(ILogger logger, Round round);

    [LoggerMessage(52, LogLevel.Information, "This server is no longer the coordinator")]
    public static partial void LeftOffice(ILogger logger);

    [LoggerMessage(53, LogLevel.Information, "The {Kind} of round {Round} did not come from {Peer}: {Reason}")]
    public static partial void NotSupplied(ILogger logger, LargeFileKind kind, ulong round, NodeId peer, string reason);

    [LoggerMessage(90, LogLevel.Warning, "{Name} did not receive the final model: {Reason}")]
    public static partial void ModelNotDelivered(ILogger logger, string name, string reason);

    [LoggerMessage(EventId = 91, Message = "{Name} has not joined {Job}: {Reason}")]
    public static partial void JobHeld(ILogger logger, LogLevel level, string name, string job, string reason);

    [LoggerMessage(77, LogLevel.Warning, "The disk is full, and the job queue is paused until there is space: {Reason}")]
    public static partial void QueuePaused(ILogger logger, string reason);

    [LoggerMessage(78, LogLevel.Information, "The disk has space again, and the job queue continues")]
    public static partial void QueueResumed(ILogger logger);

    [LoggerMessage(54, LogLevel.Information, "Fetching a missing or corrupt file from the other servers: {Reason}")]
    public static partial void Incomplete(ILogger logger, string reason);

    [LoggerMessage(40, LogLevel.Warning, "Not ready: {Reason}")]
    public static partial void NotReady(ILogger logger, string reason);
}
