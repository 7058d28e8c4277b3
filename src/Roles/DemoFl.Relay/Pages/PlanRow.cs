using System.Text.Json.Nodes;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Relay.Pages;

/// <summary>A study plan in the console.</summary>
/// <param name="Sites">The sites that it names; empty for any.</param>
/// <param name="Questions">In the plan's order.</param>
internal sealed record PlanRow(IReadOnlyList<string> Sites, IReadOnlyList<QuestionRow> Questions)
{
    /// <summary>The reason for each failed question, by name; null while this server has no result.</summary>
    public IReadOnlyDictionary<string, string>? Failures { get; init; }

    /// <summary>Empty once the job has ended.</summary>
    public IReadOnlyList<OwnerRow> Owners { get; init; } = [];

    public PlanRow WithResult(JsonNode? result)
    {
        if ((result as JsonObject)?["questions"] is not JsonObject answers)
        {
            return this;
        }

        var failures = new Dictionary<string, string>();
        foreach (var (name, answer) in answers)
        {
            if ((answer as JsonObject)?["failure"] is { } failure)
            {
                failures[name] = failure.ToString();
            }
        }

        return this with
        {
            Failures = failures,
        };
    }

    /// <summary>For the front page, which is polled: an open plan gains its owners, and an ended one keeps only its failures.</summary>
    public PlanRow InOverview(JobEntry job, CurrentRun current, Caller? caller)
    {
        if (JobStore.IsOver(job))
        {
            return this with { Questions = [] };
        }

        var nodes = current.NodesFor(caller).Where(node => !node.WithoutData).ToLookup(node => node.Name);
        var members = (current.Attendance?.List() ?? []).Where(member => !member.WithoutData).Select(member => member.Name);
        var names = Sites.Count > 0 ? Sites : members.Union(nodes.Select(node => node.Key));
        return this with { Owners = [.. names.Select(OwnerNamed)] };

        OwnerRow OwnerNamed(string name) =>
            current.ExclusionOf(name) is { } reason
                ? new OwnerRow(name, "excluded", reason)
                : OwnerRow.Of(name, nodes[name].FirstOrDefault(), job);
    }
}

/// <summary>A question with its keys, as the analyst wrote them.</summary>
internal sealed record QuestionRow(string Name, IReadOnlyDictionary<string, string> Keys);

/// <summary>A site of an open plan. Its state is deciding, loading, paused, refused, joined, online, offline or excluded.</summary>
internal sealed record OwnerRow(string Name, string State, string? Reason = null)
{
    public static OwnerRow Of(string name, OnlineNode? node, JobEntry job) =>
        node?.Holds.FirstOrDefault(hold => hold.Job == job.Number) switch
        {
            { Kind: HoldKind.Refused } hold => new(name, "refused", hold.Reason),
            _ when node is null or { Left: true } => new(name, "offline"),
            _ when node.Paused => new(name, "paused"),
            { Kind: HoldKind.Approval } => new(name, "deciding"),
            { Kind: HoldKind.Loading } => new(name, "loading"),
            _ => new(name, node is { InRun: true } && job.State == JobState.Running ? "joined" : "online"),
        };
}
