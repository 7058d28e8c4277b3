using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace DemoFl.Relay.Pages;

/// <summary>The HTTP routes that show or download results, all guarded by <see cref="PageAccess"/>. Thread-safe.</summary>
internal sealed class ResultPages(CurrentRun current, PageAccess access, TimeProvider clock)
{
    private const string Overview = "/results.json";
    private const string Jobs = "/jobs/";
    private const string TreesFile = "model.json";

    private readonly JobDetails _details = new();

    public static bool Has(string path) => path is Overview or ConsoleFiles.Drawing || path.StartsWith(Jobs, StringComparison.Ordinal);

    public async Task RunAsync(HttpContext http, string path)
    {
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        string[] route = path.StartsWith(Jobs, StringComparison.Ordinal) ? path[Jobs.Length..].Split('/', 3) : [];
        if (access.Refusal(http, route is [_, "files", _] ? AccessRole.Analyst : AccessRole.Viewer, out var caller) is var (status, line))
        {
            await HttpPages.WriteAsync(http, status, "text/plain", line + "\n");
            return;
        }

        try
        {
            await (
                path switch
                {
                    Overview => WriteAsync(http, OverviewFor(caller), ResultsJson.Default.ResultsOverview),
                    ConsoleFiles.Drawing => current.RunFor(caller)?.Window.Drawing is { } drawing
                        ? ConsoleFiles.WriteAsync(http, path, Encoding.UTF8.GetBytes(drawing))
                        : NotFoundAsync(http, "There is no drawing."),
                    _ => JobAsync(http, route, caller),
                }
            );
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException && !http.Response.HasStarted)
        {
            await NotFoundAsync(http, "The file is missing or damaged on this server.");
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client cancelled its download.
        }
    }

    private ResultsOverview OverviewFor(Caller? caller)
    {
        var plot = current.RunFor(caller)?.Window.Plot;
        JobSummary[] summaries = [];
        if (current.Jobs is { } jobs)
        {
            summaries = [.. jobs.ListedFor(caller).Select(job => SummaryOf(jobs, job, caller))];
        }

        var nodes = current.NodesFor(caller).Where(node => !node.Left);
        OnlineRow[] online = [.. nodes.Select(ToRow)];
        var attendance = current.Attendance?.List() ?? [];
        MemberRow[] members = [.. attendance.Select(ToRow)];
        return new ResultsOverview(caller?.Name, caller?.Role.Name(), plot, summaries, online, members);
    }

    private static OnlineRow ToRow(OnlineNode node)
    {
        string pause = node.Paused ? "paused by its owner" : "";
        var holds = node.Holds.Where(hold => hold.Kind != HoldKind.Paused).Select(hold => $"job {hold.Job}: {hold.Reason}");
        var reasons = holds.Prepend(pause).Append(Wire.RosterMessages.Words(node.Roster)).Where(text => text != "");
        return new OnlineRow(node.Name, node.Datasets, node.InRun, [.. reasons], node.WithoutData);
    }

    private static MemberRow ToRow(MemberStatus member) =>
        new(member.Name, member.Online, member.LastSeenUnixMs, member.Version, member.Reasons, member.Removed);

    private JobSummary SummaryOf(JobsView jobs, JobEntry job, Caller? caller)
    {
        var summary = _details.SummaryOf(jobs, job);
        return summary with
        {
            Plan = summary.Plan?.InOverview(job, current, caller),
            Waiting = WithWait(jobs, job, caller).Waiting,
            Actions = JobOperations.OfferedTo(caller, job, jobs.Store),
        };
    }

    /// <summary>The job with the reason for its wait. Between two calls, its own run does not notice that a site is paused.</summary>
    private JobEntry WithWait(JobsView jobs, JobEntry job, Caller? caller)
    {
        job = jobs.Store.WithPlaceInQueue(job, clock.GetUtcNow());
        bool seemsToRun = job is { State: JobState.Running, Waiting: "" };
        if (!seemsToRun || current.RunFor(caller) is not { } run || run.Job != job.Number)
        {
            return job;
        }

        if (run.Loop.Wait.Phase == CoordinatorPhase.Held)
        {
            return new JobEntry(job) { Waiting = "an administrator has paused it" };
        }

        if (job.HasModel)
        {
            return job;
        }

        var paused = current.NodesFor(caller).Where(node => node.Paused && !node.WithoutData).Select(node => node.Name);
        string[] sites = [.. paused.Intersect(run.Contacts.Values)];
        return sites is [] ? job : new JobEntry(job) { Waiting = $"{string.Join(", ", sites)} (its owner has paused the node)" };
    }

    private async Task JobAsync(HttpContext http, string[] route, Caller? caller)
    {
        uint number = (uint)(NumberOf(route[0]) ?? 0);
        if (current.Jobs is not { } jobs || jobs.Store.Find(number) is not { } job || !JobAccess.MaySee(caller, job))
        {
            await NotFoundAsync(http, current.Jobs?.Store.FindDamaged(number)?.Reason ?? "There is no such job. It may have been deleted.");
            return;
        }

        string? wanted = route switch
        {
            [_, "files", var file] => file,
            [_, "trees", _] => TreesFile,
            _ => null,
        };
        if (jobs.Store.Cluster is { } cluster)
        {
            var read = JobStore.Listed(job).Where(file => wanted is null ? JobDetails.IsSource(file.Name) : file.Name == wanted);
            await cluster.FetchAsync(job, read, http.RequestAborted);
        }

        await (
            wanted is not null && jobs.Store.IsDamaged(job, wanted)
                ? NotFoundAsync(http, $"{wanted} is missing or damaged on this server.")
                : AnswerAsync(http, route, caller, jobs, job)
        );
    }

    private Task AnswerAsync(HttpContext http, string[] route, Caller? caller, JobsView jobs, JobEntry job)
    {
        string folder = jobs.Store.FolderOf(job.Number);
        job = WithWait(jobs, job, caller);
        if (route is [_])
        {
            var detail = JobDetails.Of(jobs, job, caller);
            return WriteAsync(http, detail, ResultsJson.Default.JobDetail);
        }

        if (route is [_, "trees", var text] && NumberOf(text) is { } index)
        {
            var tree = jobs.Desk?.Tree(job.Settings, folder, index);
            if (tree is not null)
            {
                return WriteAsync(http, tree, ResultsJson.Default.TreeOutline);
            }
        }

        if (route is [_, "files", var name] && JobDetails.FilesOf(jobs, job).Any(file => file.Name == name))
        {
            return DownloadAsync(http, caller!, job, folder, name);
        }

        return NotFoundAsync(http, "The job has no such file or tree.");
    }

    /// <summary>Always an attachment: a result page must not run in the console's origin.</summary>
    private static async Task DownloadAsync(HttpContext http, Caller caller, JobEntry job, string folder, string name)
    {
        await using var file = JobFolder.OpenRead(Path.Combine(folder, name));
        var attachment = new ContentDispositionHeaderValue("attachment");
        attachment.SetHttpFileName(Path.GetFileName(name));
        http.Response.Headers.ContentDisposition = attachment.ToString();
        http.Response.ContentType = "application/octet-stream";
        http.Response.ContentLength = file.Length;
        if (HttpMethods.IsGet(http.Request.Method))
        {
            caller.Audit("download", job, name);
            await using var revocation = caller.Revoked.Register(http.Abort);
            await file.CopyToAsync(http.Response.Body, http.RequestAborted);
        }
    }

    private static int? NumberOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int n) ? n : null;

    private static Task WriteAsync<T>(HttpContext http, T value, JsonTypeInfo<T> type) =>
        HttpPages.WriteAsync(http, StatusCodes.Status200OK, "application/json", JsonSerializer.Serialize(value, type));

    private static Task NotFoundAsync(HttpContext http, string line) =>
        HttpPages.WriteAsync(http, StatusCodes.Status404NotFound, "text/plain", line + "\n");
}
