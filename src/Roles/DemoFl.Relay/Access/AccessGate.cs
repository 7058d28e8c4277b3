using DemoFl.Relay.Hosting;
using DemoFl.Relay.Peers;
using DemoFl.Coordinator.Sessions;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Access;

/// <summary>Holds every call to the <see cref="AccessTable"/> before a service sees it.</summary>
internal sealed class AccessGate(CurrentRun current, ServerSettings settings, HostLimits limits, Authenticator users)
{
    private const string NoToken = "The access token is missing, wrong, expired or revoked. Pass yours with --token-file; "
        + "a server has an admin token with --service or --admin-token-file.";

    /// <summary>Null when the call may go on, else how it ends.</summary>
    public RpcException? Refusal(HttpContext http, CallOrigin origin)
    {
        var run = current.Run;
        var rule = AccessTable.Rules.GetValueOrDefault(http.Request.Path.Value ?? "");
        if (rule.Running == Role.Nobody)
        {
            return Refused(StatusCode.Unimplemented, "The method is not available to any role.");
        }

        var refusal = (run is null ? rule.Idle : rule.Running) switch
        {
            Role.Anyone => null,
            Role.Observer when LocalCaller.IsOwnUser(http, settings) => null,
            Role.Node => RefusalOfNode(run!.Sessions, http.Request.Headers[SessionTable.TokenHeader].ToString(), origin),
            Role.Institution => RefusalOfInstitution(http, origin),
            Role.Viewer or Role.Observer => RefusalOfUser(http, origin, AccessRole.Viewer),
            Role.Analyst => RefusalOfUser(http, origin, AccessRole.Analyst),
            Role.Operator => RefusalOfUser(http, origin, AccessRole.Administrator),
            _ => current.Absence(),
        };
        return refusal ?? RefusalOfVersion(http, rule);
    }

    /// <summary>Clients show a denial as it is, and members report a failed precondition as an error and call less often.</summary>
    private static RpcException? RefusalOfVersion(HttpContext http, AccessRule rule)
    {
        string? stated = http.Request.Headers[VersionHeader.Name];
        if (rule.Running is Role.Viewer or Role.Analyst or Role.Operator)
        {
            string? text = VersionHeader.Mismatch(stated, "the client", "the server");
            return text is null ? null : Refused(StatusCode.PermissionDenied, text);
        }

        bool isGreeting = http.Request.Path == AccessTable.Greeting;
        return isGreeting && VersionHeader.Mismatch(stated, "your site", "this peer") is { } reason
            ? Refused(StatusCode.FailedPrecondition, reason)
            : null;
    }

    private RpcException? RefusalOfNode(SessionTable sessions, string token, CallOrigin origin)
    {
        if (sessions.Find(token) is not { } session)
        {
            // A node's calls can still be under way when its session ends, as when its job is set aside.
            origin.IsRefusalExpected = token.Length > 0;
            return Refused(StatusCode.Unauthenticated, "This call names no live session; join on the control stream first.");
        }

        origin.Admit(session);
        return origin.Join(session.Calls, limits.MaxCallsPerNode)
            ? null
            : Refused(StatusCode.ResourceExhausted, $"{limits.MaxCallsPerNode} calls of this node are open.");
    }

    private RpcException? RefusalOfUser(HttpContext http, CallOrigin origin, AccessRole needed)
    {
        if (users.Identify(http, out bool isOutOfSync) is not { } caller)
        {
            origin.IsRefusalExpected = users.ShowsAnnouncedToken(http);
            return isOutOfSync ? Refused(StatusCode.Unavailable, Authenticator.OutOfSync) : Refused(StatusCode.Unauthenticated, NoToken);
        }

        if (caller.Lacks(needed) is { } refusal)
        {
            return Refused(StatusCode.PermissionDenied, refusal);
        }

        // Administrators may revoke their own token and still get the answer.
        if (needed != AccessRole.Administrator)
        {
            http.Response.RegisterForDispose(caller.Revoked.Register(http.Abort));
        }

        http.Items[Caller.Key] = caller;
        origin.Admit();
        return null;
    }

    private RpcException? RefusalOfInstitution(HttpContext http, CallOrigin origin)
    {
        if (settings.ClientKeys?.TryFind(http.Connection.ClientCertificate, out _) != true)
        {
            origin.IsRefusalExpected = settings.ArePeersChanging();
            return Refused(StatusCode.Unauthenticated, "Only the institutions of this federation may call this service.");
        }

        origin.Admit();
        return null;
    }

    private static RpcException Refused(StatusCode code, string reason) => new(new Status(code, reason));
}
