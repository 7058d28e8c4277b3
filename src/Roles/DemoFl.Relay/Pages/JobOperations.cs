using System.Globalization;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Peers;
using DemoFl.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Relay.Pages;

/// <summary>
/// Stops, resumes, retries and deletes jobs for the console. <see cref="JobsService"/> checks, makes and audits each change, as it does
/// for the command. Thread-safe.
/// </summary>
internal sealed class JobOperations(CurrentRun current, AuditLog audit, JobsService? jobs = null)
{
    /// <summary>The role that <see cref="AccessTable"/> requires for the same calls.</summary>
    public const AccessRole NeededRole = AccessRole.Analyst;

    public const string Stop = "stop";
    private const string Resume = "resume";
    private const string Retry = "retry";
    private const string Delete = "delete";

    public static bool Has(string action) => action is Stop or Resume or Retry or Delete;

    /// <summary>The actions that the job's state and the user's rights allow. The console shows a button for each.</summary>
    public static string[] OfferedTo(Caller? caller, JobEntry job, JobStore store)
    {
        if (caller is null || caller.Role < NeededRole)
        {
            return [];
        }

        bool mayChange = JobAccess.MayChange(caller, job);
        if (store.FindDamaged(job.Number) is not null)
        {
            return mayChange ? [Delete] : [];
        }

        if (!JobStore.IsOver(job))
        {
            return mayChange ? [Stop] : [];
        }

        // A job of functions does nothing without the script that makes its calls.
        string[] repeat = job.IsDriven ? [] : [Retry];
        if (!mayChange)
        {
            return repeat;
        }

        return job.State == JobState.Succeeded ? [.. repeat, Delete] : [Resume, .. repeat, Delete];
    }

    /// <summary>Takes an action for a user who has <see cref="NeededRole"/>. Returns the HTTP status and a line for that user.</summary>
    public async Task<(int Status, string Line)> RunAsync(HttpContext http, Caller caller, string action, string job)
    {
        if (jobs is null || !uint.TryParse(job, NumberStyles.None, CultureInfo.InvariantCulture, out uint number))
        {
            return (StatusCodes.Status404NotFound, "There is no such job.");
        }

        try
        {
            return (StatusCodes.Status202Accepted, await ChangeAsync(jobs, action, number, caller, http.RequestAborted));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            string remedy = current.Coordinator is { } other ? $" Use the console of {other}, or `demofl job {action} {number}`." : "";
            return (StatusCodes.Status503ServiceUnavailable, e.Status.Detail + remedy);
        }
        catch (RpcException e)
        {
            var connection = http.Features.GetRequiredFeature<PeerConnection>();
            var kind = CallWatch.KindOf(e.StatusCode);
            audit.Record(new AuditEvent(kind, connection.Peer, null, http.Request.Path.Value!, e.Status.Detail), connection.Address);
            return (HttpStatusOf(e.StatusCode), e.Status.Detail);
        }
    }

    private static async Task<string> ChangeAsync(JobsService service, string action, uint number, Caller caller, CancellationToken aborted)
    {
        switch (action)
        {
            case Stop:
                var stopped = await service.StopAsync(number, caller, aborted);
                return JobStore.IsOver(stopped) ? $"Job {number} has ended." : $"Job {number} ends.";
            case Resume:
                await service.ResumeAsync(number, caller, aborted);
                return $"Job {number} is resumed.";
            case Retry:
                var repeat = await service.RetryAsync(number, caller, aborted);
                return $"Job {number} is queued again as job {repeat.Number}.";
            case Delete:
                await service.DeleteAsync(number, caller, aborted);
                return $"Job {number} is deleted.";
            default:
                throw new ArgumentOutOfRangeException(nameof(action));
        }
    }

    private static int HttpStatusOf(StatusCode refusal) =>
        refusal switch
        {
            StatusCode.NotFound => StatusCodes.Status404NotFound,
            StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
            StatusCode.InvalidArgument => StatusCodes.Status409Conflict,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
}
