using System.Globalization;
using System.Net;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Peers;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Pages;

/// <summary>
/// What operators can have the server do: POST without a body, the admin token in the Authorization header. There are no cookies, so no other page can have a
/// browser ask for it. Every request is audited.
/// </summary>
internal sealed class Operations(CurrentRun current, ServerSettings settings, AuditLog audit, Authenticator users, JobsService? jobs = null)
{
    private const string Root = "/operate/";
    private const string End = Root + "end";
    private const string Removal = Root + "remove/";
    private const string Resumption = Root + "resume/";

    /// <summary>Whether this is for here; without an admin token nothing is.</summary>
    public bool Takes(HttpRequest request) =>
        settings.AdminToken is not null && HttpMethods.IsPost(request.Method) && request.Path.Value!.StartsWith(Root, StringComparison.Ordinal);

    /// <summary>Has it done, or says why not: the status and a line.</summary>
    public async Task<(int Status, string Line)> RunAsync(HttpContext http, PeerConnection connection)
    {
        string path = http.Request.Path.Value!;
        var caller = users.Identify(http, out _);
        bool resumes = path.StartsWith(Resumption, StringComparison.Ordinal);
        if (Refusal(http, caller, resumes ? V1.AccessRole.Analyst : V1.AccessRole.Administrator) is { } refusal)
        {
            audit.Record(new AuditEvent(AuditKind.MessageRefused, connection.Peer, null, path, refusal.Line), connection.Address);
            return refusal;
        }

        if (resumes)
        {
            var answer = await ChangeAsync(path[Resumption.Length..], async number =>
            {
                await jobs!.ResumeAsync(number, caller!, http.RequestAborted);
                return $"Job {number} is resumed.";
            });
            if (answer.Status == StatusCodes.Status403Forbidden)
            {
                audit.Record(new AuditEvent(AuditKind.MessageRefused, connection.Peer, null, path, answer.Line), connection.Address);
            }

            return answer;
        }

        // Another job may have got its turn since the operator last saw the queue.
        string? named = http.Request.Query["job"];
        if (named is not null && path == End)
        {
            return await ChangeAsync(named, async number =>
            {
                var job = await jobs!.StopAsync(number, caller!, http.RequestAborted);
                return JobStore.IsOver(job) ? $"Job {number} has ended." : $"Job {number} ends.";
            });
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

    private async Task<(int Status, string Line)> ChangeAsync(string text, Func<uint, Task<string>> change)
    {
        if (jobs is null || !uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint number))
        {
            return (StatusCodes.Status404NotFound, "There is no such job.");
        }

        try
        {
            return (StatusCodes.Status202Accepted, await change(number));
        }
        catch (RpcException e)
        {
            int status = e.StatusCode switch
            {
                StatusCode.NotFound => StatusCodes.Status404NotFound,
                StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
                StatusCode.InvalidArgument => StatusCodes.Status409Conflict,
                _ => StatusCodes.Status503ServiceUnavailable,
            };
            return (status, e.Status.Detail);
        }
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
    private (int Status, string Line)? Refusal(HttpContext http, Caller? caller, V1.AccessRole needed)
    {
        if (!settings.Insecure && !settings.HttpTls && !IPAddress.IsLoopback(http.Connection.RemoteIpAddress!))
        {
            return (StatusCodes.Status403Forbidden, "Operations are accepted from this machine only: the token would cross the network unencrypted.");
        }

        if (caller is not null)
        {
            return caller.Lacks(needed) is { } refusal ? (StatusCodes.Status403Forbidden, refusal) : null;
        }

        http.Response.Headers.WWWAuthenticate = "Bearer";
        return (StatusCodes.Status401Unauthorized, "This requires the admin token.");
    }
}
