using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary>A request of any kind, as its owner sees it.</summary>
/// <param name="Id">The ID that refusals name.</param>
/// <param name="Place">The node's name for a job; otherwise the dataset's path.</param>
/// <param name="Title">Follows the place in the first line.</param>
/// <param name="Rows">The labelled lines below it.</param>
/// <param name="Facts">The JSON without the state.</param>
/// <param name="Store">Records a decision.</param>
internal sealed record ListedRequest(
    string Id,
    string Place,
    string Title,
    (string Label, string Text)[] Rows,
    JsonObject Facts,
    Action<RequestState> Store
)
{
    public required RequestState State { get; init; }

    public bool IsJob { get; private init; }

    public string Heading => TextTable.Printable($"{Place}: {Title} is {StateName}");

    private string StateName => $"{State}".ToLowerInvariant();

    /// <summary>The requests of a node, a dataset or the rosters, oldest first.</summary>
    public static IEnumerable<ListedRequest> In(ApprovalPlace place) =>
        place.Approvals.All.Select(request => request.Job is { } job ? Of(place, request, job) : Of(place, request));

    public ListedRequest Decide(RequestState state)
    {
        Store(state);
        return this with { State = state };
    }

    public JsonObject ToJson()
    {
        var json = Facts.DeepClone().AsObject();
        json["state"] = StateName;
        return json;
    }

    /// <summary>Writes the heading, all lines and an empty one.</summary>
    public void Write(TextWriter output)
    {
        output.WriteLine(Heading);
        foreach (var (label, text) in Rows.Prepend((Label: "ID", Text: Id)).Where(row => row.Text.Length > 0))
        {
            output.WriteLine(TextTable.Printable($"  {label, -10}{text}"));
        }

        output.WriteLine();
    }

    private static ListedRequest Of(ApprovalPlace place, OwnerRequest request, JobRequest job)
    {
        var facts = JsonSerializer.SerializeToNode(job, JobRequestJson.Default.JobRequest)!.AsObject();
        (facts["kind"], facts["node"]) = (request.Kind, place.Name);
        (string, string)[] rows =
        [
            ("name", job.Name),
            ("task", job.Task),
            ("author", job.Author is "" ? "not stated" : job.Author),
            ("purpose", job.Purpose is "" ? "not stated" : job.Purpose),
            ("dataset", job.Dataset is "" ? "that of --data or --trainer" : job.Dataset),
            ("columns", string.Join(", ", job.Columns)),
            ("settings", string.Join(", ", job.Settings)),
            .. Labelled("reveals", job.Reveals),
            .. Labelled("guarantee", job.Guarantee ?? []),
        ];
        return new(job.Id, place.Name, job.Title, rows, facts, state => place.Approvals.Decide(request, state))
        {
            State = request.State,
            IsJob = true,
        };
    }

    private static ListedRequest Of(ApprovalPlace place, OwnerRequest request)
    {
        var facts = new JsonObject
        {
            ["id"] = request.Id,
            ["kind"] = request.Kind,
            ["table"] = place.Name,
            ["title"] = request.Title,
            ["author"] = request.Author,
            ["time"] = request.Time,
            ["terms"] = request.Terms,
            ["details"] = JsonOutput.ArrayOf(request.Details),
        };
        if (request.Guarantee is { } guarantee)
        {
            facts["guarantee"] = JsonOutput.ArrayOf(guarantee);
        }

        (string, string)[] rows =
        [
            ("request", request.Title),
            ("author", request.Author),
            ("asked", $"{request.Time:u}"),
            .. Labelled("details", request.Details),
            .. Labelled("guarantee", request.Guarantee ?? []),
        ];
        return new(request.Id, place.Name, $"a {request.Kind}", rows, facts, state => place.Approvals.Decide(request, state))
        {
            State = request.State,
        };
    }

    private static IEnumerable<(string, string)> Labelled(string label, string[] lines) =>
        lines.Select((line, i) => (i == 0 ? label : "", line));
}
