using System.Globalization;
using System.Net;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Peers;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Pages;

/// <summary>
/// What operators can have the server do: POST without a body, a token in the Authorization header. There are no cookies, so no other
/// page can have a browser ask for it. Every request is audited.
/// </summary>
internal sealed class Operations(CurrentRun current, ServerSettings settings, AuditLog audit, PageAccess access, JobOperations jobs)
{
    private const string Root = "/operate/";
    private const string End = Root + "end";
    private const string Removal = Root + "remove/";
    private const string Unencrypted = "Operations are accepted from this machine only: the token would cross the network unencrypted. "
        + "Use an SSH tunnel, or ask the operator to start the server with --http-tls.";

    /// <summary>Whether this is for here; without an admin token nothing is.</summary>
    public bool Takes(HttpRequest request) =>
        settings.AdminToken is not null && HttpMethods.IsPost(request.Method) && request.Path.Value!.StartsWith(Root, StringComparison.Ordinal);

    /// <summary>Has it done, or says why not: the status and a line.</summary>
    public async Task<(int Status, string Line)> RunAsync(HttpContext http, PeerConnection connection)
    {
        string path = http.Request.Path.Value!;
        if (IsUnencrypted(http))
        {
            return Audited((StatusCodes.Status403Forbidden, Unencrypted), path, connection);
        }

        if (path[Root.Length..].Split('/', 2) is [var action, var job] && JobOperations.Has(action))
        {
            return access.Refusal(http, JobOperations.NeededRole, out var analyst) ?? await jobs.RunAsync(http, analyst!, action, job);
        }

        var caller = access.CallerOf(http);
        if (Refusal(http, caller) is { } refusal)
        {
            return Audited(refusal, path, connection);
        }

        // Another job may have got its turn since the operator last saw the queue.
        string? named = http.Request.Query["job"];
        if (named is not null && path == End)
        {
            return await jobs.RunAsync(http, caller!, JobOperations.Stop, named);
        }

        var live = current.Run;
        if (named is not null && named != live?.Job.ToString(CultureInfo.InvariantCulture))
        {
            return (StatusCodes.Status409Conflict, "That job is not running now, so nothing was changed. Try again when it has its turn.");
        }

        if (live is not { Window: var run })
        {
            return (StatusCodes.Status409Conflict, "No run is coordinated here now.");
        }

        if (await DoAsync(run, path) is not { } done)
        {
            return (StatusCodes.Status404NotFound, "There is no such node or operation.");
        }

        caller!.Audit(path[Root.Length..].Split('/')[0], done, live.Job > 0 ? live.Job : null);
        return (StatusCodes.Status202Accepted, done);
    }

    private (int Status, string Line) Audited((int Status, string Line) refusal, string path, PeerConnection connection)
    {
        audit.Record(new AuditEvent(AuditKind.MessageRefused, connection.Peer, null, path, refusal.Line), connection.Address);
        return refusal;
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
            case End:
                await run.EndAsync();
                return "The run ends.";
            default:
                return path.StartsWith(Removal, StringComparison.Ordinal) && await run.RemoveAsync(path[Removal.Length..]) ? "The node is removed." : null;
        }
    }

    /// <summary>A token is for the server alone, so it must not cross the network without TLS.</summary>
    private bool IsUnencrypted(HttpContext http) =>
        !settings.Insecure && !settings.HttpTls && !IPAddress.IsLoopback(http.Connection.RemoteIpAddress!);

    private static (int Status, string Line)? Refusal(HttpContext http, Caller? caller)
    {
        if (caller is not null)
        {
            return caller.Lacks(V1.AccessRole.Administrator) is { } refusal ? (StatusCodes.Status403Forbidden, refusal) : null;
        }

        http.Response.Headers.WWWAuthenticate = "Bearer";
        return (StatusCodes.Status401Unauthorized, "This requires the admin token.");
    }
}
