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

    /// <summary>The jobs of a node with <c>--require-approval</c>.</summary>
    public static IEnumerable<ListedRequest> In(ApprovalStore store) => store.Requests().Select(job => Of(store, job));

    /// <summary>The cohorts and other requests beside a dataset's disclosure log, oldest first.</summary>
    public static IEnumerable<ListedRequest> In(string table, string book)
    {
        var (cohorts, others) = (new CohortApprovals(book), new OwnerRequests(book));
        return cohorts
            .All.Concat(others.All)
            .OrderBy(request => request.Time)
            .Select(request => Of(table, request, request.Kind == CohortApprovals.Kind ? cohorts.Decide : others.Decide));
    }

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

    private static ListedRequest Of(ApprovalStore store, ApprovalRequest job)
    {
        var facts = JsonSerializer.SerializeToNode(job, ApprovalJson.Default.ApprovalRequest)!.AsObject();
        (facts["kind"], facts["node"]) = (ApprovalRequest.Kind, store.Node);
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
        ];
        return new(job.Id, store.Node, job.Title, rows, facts, state => store.Decide(job, state))
        {
            State = store.StateOf(job),
            IsJob = true,
        };
    }

    private static ListedRequest Of(string table, OwnerRequest request, Func<string, RequestState, bool> decide)
    {
        var facts = new JsonObject
        {
            ["id"] = request.Id,
            ["kind"] = request.Kind,
            ["table"] = table,
            ["title"] = request.Title,
            ["author"] = request.Author,
            ["time"] = request.Time,
            ["terms"] = request.Terms,
            ["details"] = JsonOutput.ArrayOf(request.Details),
        };
        (string, string)[] rows =
        [
            ("request", request.Title),
            ("author", request.Author),
            ("asked", $"{request.Time:u}"),
            .. Labelled("details", request.Details),
        ];
        return new(request.Id, table, $"a {request.Kind}", rows, facts, state => decide(request.Id, state)) { State = request.State };
    }

    private static IEnumerable<(string, string)> Labelled(string label, string[] lines) =>
        lines.Select((line, i) => (i == 0 ? label : "", line));
}
