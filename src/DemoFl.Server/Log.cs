using DemoFl.Protocol;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Cluster;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay;

/// <summary>Every log line of the server beside its coordinator's, with a stable id. Never a key, a token, a share or an update.</summary>
internal static partial class Log
{
    public const int ServiceFailedId = 10;

    [LoggerMessage(1, LogLevel.Information, "Node {Name}-{Node} joined")]
    public static partial void NodeJoined(ILogger logger, string name, NodeId node);

    [LoggerMessage(2, LogLevel.Information, "Node {Name}-{Node} left")]
    public static partial void NodeLeft(ILogger logger, string name, NodeId node);

    [LoggerMessage(EventId = 3, Message = "{What} from {Who} at {Peer} refused ({Kind}): {Reason}")]
    public static partial void Refused(ILogger logger, LogLevel level, string what, string who, string peer, AuditKind kind, string reason);

    [LoggerMessage(110, LogLevel.Information, "Roster version {Version} is in force")]
    public static partial void RosterAdopted(ILogger logger, long version);

    [LoggerMessage(111, LogLevel.Warning, "A newer roster cannot be stored, so the earlier one stays in force: {Reason}")]
    public static partial void RosterNotStored(ILogger logger, string reason);

    [LoggerMessage(8, LogLevel.Warning, "The audit file cannot be written, and lines are lost until it can: {Reason}")]
    public static partial void AuditFailed(ILogger logger, string reason);

    [LoggerMessage(9, LogLevel.Warning, "The audit file can be written again; {Lost} lines were lost")]
    public static partial void AuditResumed(ILogger logger, long lost);

    [LoggerMessage(ServiceFailedId, LogLevel.Error, "{Method} failed")]
    public static partial void ServiceFailed(ILogger logger, string method, Exception exception);

    [LoggerMessage(20, LogLevel.Information, "New connections use a new TLS certificate, valid until {NotAfter:u}")]
    public static partial void CertificateRenewed(ILogger logger, DateTimeOffset notAfter);

    [LoggerMessage(21, LogLevel.Warning, "The TLS certificate in use stays, because the newer one cannot be used: {Reason}")]
    public static partial void CertificateUnusable(ILogger logger, string reason);

    [LoggerMessage(22, LogLevel.Warning, "The TLS certificate expires at {NotAfter:u}; replace its files, and the server takes the new one")]
    public static partial void CertificateExpires(ILogger logger, DateTimeOffset notAfter);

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

    [LoggerMessage(70, LogLevel.Warning, "The files of job {Job} cannot be used on this server: {Reason}")]
    public static partial void JobFilesUnusable(ILogger logger, uint job, string reason);

    [LoggerMessage(75, LogLevel.Warning, "{Path} is damaged. Job numbers continue after the newest job that still exists")]
    public static partial void LastNumberDamaged(ILogger logger, string path);

    [LoggerMessage(76, LogLevel.Warning, "{Path} is damaged. This server continues from the other servers' state")]
    public static partial void Repairing(ILogger logger, string path);

    [LoggerMessage(77, LogLevel.Warning, "The disk is full, and the job queue is paused until there is space: {Reason}")]
    public static partial void QueuePaused(ILogger logger, string reason);

    [LoggerMessage(78, LogLevel.Information, "The disk has space again, and the job queue continues")]
    public static partial void QueueResumed(ILogger logger);

    [LoggerMessage(54, LogLevel.Information, "Fetching a missing or corrupt file from the other servers: {Reason}")]
    public static partial void Incomplete(ILogger logger, string reason);

    [LoggerMessage(40, LogLevel.Warning, "Not ready: {Reason}")]
    public static partial void NotReady(ILogger logger, string reason);
}
