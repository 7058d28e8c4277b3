using DemoFl.Relay.Audit;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Relay.Access;

/// <summary>The authenticated user of one request.</summary>
internal sealed class Caller(string name, AccessRole role, string peer, string path, AuditLog audit)
{
    /// <summary>The user name of the server's admin token. No named token can take it.</summary>
    public const string Admin = "admin";

    /// <summary>The key of the caller in a call's state.</summary>
    public static readonly object Key = new();

    /// <summary>The token's name.</summary>
    public string Name => name;

    public AccessRole Role => role;

    public bool IsAdministrator => role == AccessRole.Administrator;

    /// <summary>Cancelled when the token is revoked.</summary>
    public CancellationToken Revoked { get; init; }

    /// <summary>Whether the token has expired since the request began, which matters for a stream that takes further requests.</summary>
    public Func<bool> HasExpired { get; init; } = () => false;

    /// <summary>The caller of a method whose row in <see cref="AccessTable"/> requires a token.</summary>
    public static Caller Of(ServerCallContext context) => (Caller)context.UserState[Key];

    /// <summary>The refusal if the caller lacks a role, or null.</summary>
    public string? Lacks(AccessRole needed) =>
        role >= needed
            ? null
            : $"The token '{name}' has the role {role.Name()}, and this needs the role {needed.Name()}. Ask an administrator.";

    /// <summary>Records an action on a job: submit, retry, resume, stop, download or delete.</summary>
    public void Audit(string action, JobEntry job, string detail = "") => Audit(action, JobAccess.InLog(job, detail), job.Number);

    /// <summary>Records an action in the audit log.</summary>
    public void Audit(string action, string description, uint? job = null) =>
        audit.RecordAction(
            new AuditedAction(name, action, description)
            {
                Job = job,
                Peer = peer,
                Path = path,
            }
        );
}
