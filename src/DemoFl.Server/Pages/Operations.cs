using System.Net;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Peers;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Pages;

/// <summary>
/// What operators can have the server do: POST without a body, the admin token in the Authorization header. There are no cookies, so no other page can have a
/// browser ask for it. Every request is audited.
/// </summary>
internal sealed class Operations(CurrentRun current, ServerSettings settings, AuditLog audit, Authenticator users)
{
    private const string Root = "/operate/";
    private const string Removal = Root + "remove/";

    /// <summary>Whether this is for here; without an admin token nothing is.</summary>
    public bool Takes(HttpRequest request) =>
        settings.AdminToken is not null && HttpMethods.IsPost(request.Method) && request.Path.Value!.StartsWith(Root, StringComparison.Ordinal);

    /// <summary>Has it done, or says why not: the status and a line.</summary>
    public async Task<(int Status, string Line)> RunAsync(HttpContext http, PeerConnection connection)
    {
        string path = http.Request.Path.Value!;
        var caller = users.Identify(http, out _);
        if (Refusal(http, caller) is { } refusal)
        {
            audit.Record(new AuditEvent(AuditKind.MessageRefused, connection.Peer, null, path, refusal.Line), connection.Address);
            return refusal;
        }

        if (current.Run is not { Window: var run })
        {
            return (StatusCodes.Status409Conflict, "No run is coordinated here now.");
        }

        if (await DoAsync(run, path) is not { } done)
        {
            return (StatusCodes.Status404NotFound, "There is no such node or operation.");
        }

        caller!.Audit(path[Root.Length..].Split('/')[0], done);
        return (StatusCodes.Status202Accepted, done);
    }

    private static async Task<string?> DoAsync(RunWindow run, string path)
    {
        switch (path)
        {
            case Root + "hold":
                await run.HoldAsync(true);
                return "The run pauses after the current round.";
            case Root + "go-on":
                await run.HoldAsync(false);
                return "The run resumes.";
            case Root + "end":
                await run.EndAsync();
                return "The run ends.";
            default:
                return path.StartsWith(Removal, StringComparison.Ordinal) && await run.RemoveAsync(path[Removal.Length..]) ? "The node is removed." : null;
        }
    }

    /// <summary>The pages have no TLS of their own, and a token is for the server alone.</summary>
    private (int Status, string Line)? Refusal(HttpContext http, Caller? caller)
    {
        if (!settings.Insecure && !IPAddress.IsLoopback(http.Connection.RemoteIpAddress!))
        {
            return (StatusCodes.Status403Forbidden, "Operations are accepted from this machine only: the token would cross the network unencrypted.");
        }

        if (caller is not null)
        {
            return caller.Lacks(V1.AccessRole.Administrator) is { } refusal ? (StatusCodes.Status403Forbidden, refusal) : null;
        }

        http.Response.Headers.WWWAuthenticate = "Bearer";
        return (StatusCodes.Status401Unauthorized, "This requires the admin token.");
    }
}
