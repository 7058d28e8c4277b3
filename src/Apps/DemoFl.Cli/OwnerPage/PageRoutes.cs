using System.Text.Json;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Marketplace;
using DemoFl.Node.Standby;
using DemoFl.Sites;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The calls of the owner's page. All but signing in need a session. Thread-safe.</summary>
internal sealed class PageRoutes(RunningNode node, PageSessions sessions)
{
    public const string Session = "/api/session";

    private readonly LogPanels _log = new(node.Host);
    private readonly NodeControls _controls = new(node.Host.Owner.State, node.Host.Name);
    private readonly TablePanel[] _tables = TablePanel.Of(node.Host);

    /// <summary>The node's sink, which a web server's handlers do not inherit.</summary>
    private readonly DiagnosticSink? _sink = DiagnosticSink.Current;

    private static OwnerPageJson Json => OwnerPageJson.Default;

    public static Task RefuseAsync(HttpContext http, int status, string reason)
    {
        http.Response.StatusCode = status;
        return http.Response.WriteAsJsonAsync(new Complaint(reason), Json.Complaint);
    }

    public async Task AnswerAsync(HttpContext http)
    {
        DiagnosticSink.Current = _sink;
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        string? steward = null;
        try
        {
            string token = http.Request.Headers[PageSessions.Header].ToString();
            steward = sessions.StewardOf(token);
            await RouteAsync(http, token, steward);
        }
        catch (Exception e) when (e is JsonException or BadHttpRequestException)
        {
            await RefuseAsync(http, StatusCodes.Status400BadRequest, "The call is malformed. Reload the page.");
        }
        catch (Exception e) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            string line = Refusals.Line(e);
            node.Host.Tell($"The owner's page cannot answer: {line}");
            await RefuseAsync(
                http,
                StatusCodes.Status500InternalServerError,
                steward is null ? "See the node's output for an error." : line
            );
        }
    }

    private Task RouteAsync(HttpContext http, string token, string? steward)
    {
        var route = (http.Request.Method, http.Request.Path.Value);
        if (route is ("POST", Session))
        {
            return SignInAsync(http);
        }

        if (steward is null)
        {
            return RefuseAsync(http, StatusCodes.Status401Unauthorized, "Your session has ended. Sign in again.");
        }

        if (route is ("DELETE", Session))
        {
            sessions.SignOut(token);
            return Task.CompletedTask;
        }

        var datasets = DatasetPanels.Of(node.Host);
        return route switch
        {
            ("GET", "/api/state") => http.Response.WriteAsJsonAsync(StateFor(steward, http.Request.Query["open"]), Json.NodeView),
            ("POST", "/api/decisions") => DecideAsync(http, steward),
            ("POST", "/api/pause") => ActAsync(steward, actions => actions.Pause()),
            ("POST", "/api/resume") => ActAsync(steward, actions => actions.Resume()),
            ("POST", "/api/leave") => LeaveAsync(http, steward),
            ("POST", "/api/narrow") => ProjectsFor(steward).NarrowAsync(http),
            ("POST", "/api/end") => ProjectsFor(steward).EndAsync(http),
            ("POST", "/api/empty") => ProjectsFor(steward).EmptyAsync(http),
            ("GET", "/api/projects") => ProjectsFor(steward).ListAsync(http),
            ("GET", "/api/decisions") => WriteAsync([_log.Decisions()]),
            ("GET", "/api/sent") => WriteAsync([
                .. datasets.Select(dataset => dataset.Questions()).OfType<Panel>(),
                .. CallPanels.Of(node.Host),
                _log.Transmissions(),
            ]),
            ("GET", "/api/data") => WriteAsync([
                .. _tables.Select(table => table.Read()),
                .. datasets.SelectMany(dataset => dataset.Overview()),
            ]),
            ("GET", "/api/diagnostics") => WriteAsync([new DiagnosticPanel(_sink).Read(), .. CodePanel.Of(node.Host)]),
            ("GET", "/api/code") when Opened() is { } open => http.Response.WriteAsJsonAsync(CodeReview.Of(open), Json.RequestSectionArray),
            ("GET", "/api/policy") => WriteAsync(PolicyPanels.Of(node.Host)),
            _ => RefuseAsync(http, StatusCodes.Status404NotFound, "Not found."),
        };

        ShownRequest? Opened() => Requests(problems: []).Find(shown => shown.Digest == http.Request.Query["open"]);
        Task WriteAsync(Panel[] panels) => http.Response.WriteAsJsonAsync(panels, Json.PanelArray);
    }

    private async Task SignInAsync(HttpContext http)
    {
        var call = await JsonSerializer.DeserializeAsync(http.Request.Body, Json.SignInCall, http.RequestAborted);
        await (
            sessions.SignIn(call?.Key ?? "") is { } token
                ? http.Response.WriteAsJsonAsync(token, Json.String)
                : RefuseAsync(
                    http,
                    StatusCodes.Status401Unauthorized,
                    "This key is wrong, or it has been replaced. Check it and try again."
                )
        );
    }

    private async Task DecideAsync(HttpContext http, string steward)
    {
        var call = await JsonSerializer.DeserializeAsync(http.Request.Body, Json.DecisionCall, http.RequestAborted)
            ?? throw new JsonException();
        if (DenialNote.ObjectionTo(call.Note) is { } objection)
        {
            await RefuseAsync(http, StatusCodes.Status400BadRequest, objection);
            return;
        }

        var shown = Requests(problems: []).Find(IsAsSeen);
        shown = call.Section is null ? shown : shown?.Alone(call.Section);
        shown = shown is null ? null : shown with { Decider = steward };
        var decided = call.Action switch
        {
            "approve" => shown?.Approve(),
            "deny" => shown?.Deny(call.Note),
            "revoke" => shown?.Revoke(),
            _ => throw new JsonException(),
        };
        node.Decisions.Collect();
        if (decided is null)
        {
            await RefuseAsync(http, StatusCodes.Status409Conflict, "Nothing was decided, because the request has changed. Read it again.");
        }

        bool IsAsSeen(ShownRequest seen) =>
            seen.Digest == call.Digest
            && seen.StateName == call.State
            && RequestView.NarrowingOf(seen.Decision) == call.Narrowing
            && RequestView.StatesOf(seen.Request) == call.SectionStates;
    }

    private ProjectRoutes ProjectsFor(string steward)
    {
        var requests = Requests(problems: []).Select(shown => shown with { Decider = steward });
        return new ProjectRoutes(StewardedProject.In(requests), node.Decisions);
    }

    private async Task LeaveAsync(HttpContext http, string steward)
    {
        var call = await JsonSerializer.DeserializeAsync(http.Request.Body, Json.LeaveCall, http.RequestAborted)
            ?? throw new JsonException();
        if (Array.Find(RunningJobs(problems: []), running => running.Run == call.Run) is not { } job)
        {
            await RefuseAsync(http, StatusCodes.Status409Conflict, "Your node no longer takes part in this job.");
            return;
        }

        await ActAsync(steward, actions => actions.Leave(job));
    }

    private Task ActAsync(string steward, Action<OwnerActions> act)
    {
        act(new OwnerActions(node.Host.Owner.State, node.Host.Name, steward));
        node.Decisions.Collect();
        return Task.CompletedTask;
    }

    /// <summary>Includes the job that has its turn even if the node could not store it, or its file is damaged.</summary>
    private RunningJob[] RunningJobs(List<string> problems)
    {
        var joined = node.Parties.Select(party => party.Node.Joined).OfType<JobOffer>();
        List<RunningJob> jobs = [.. joined.Select(RunningJob.Of).Where(job => !_controls.HasLeft(job.Run))];
        try
        {
            jobs.AddRange(_controls.RunningJobs());
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            problems.Add(Refusals.Line(e));
        }

        return [.. jobs.DistinctBy(job => job.Run).OrderBy(job => job.Number)];
    }

    private NodeView StateFor(string steward, string? open)
    {
        List<string> problems = [];
        RequestView[] requests = [.. Requests(problems).Select(shown => RequestView.Of(shown, withDetails: shown.Digest == open))];
        string? absence = node.Parties.Select(party => party.Node.Absence).OfType<string>().FirstOrDefault();
        var jobs = RunningJobs(problems);
        string[] refusals = [.. node.Parties.SelectMany(party => party.Jobs.RefusedJobs)];
        var diagnostics = new DiagnosticPanel(_sink).ToJson();
        return new NodeView(node.Host.Name, steward, absence, jobs, refusals, requests, problems, diagnostics)
        {
            IsPaused = _controls.IsPaused,
        };
    }

    /// <summary>A damaged request hides only those of its own place.</summary>
    private List<ShownRequest> Requests(List<string> problems)
    {
        string state = node.Host.Owner.State;
        List<ShownRequest> requests = [];
        foreach (var place in new ApprovalPlaces(state).All().Where(place => node.Host.Owns(place.Name)))
        {
            try
            {
                requests.AddRange(ShownRequest.In(state, [place]));
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                problems.Add(Refusals.Line(e));
            }
        }

        return [.. requests.DistinctBy(shown => shown.Digest)];
    }
}
