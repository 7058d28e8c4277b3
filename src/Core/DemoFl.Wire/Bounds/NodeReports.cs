using DemoFl.Identity;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>The bounds of a <see cref="NodeReport"/>.</summary>
internal static class NodeReports
{
    public const int MaxDatasets = 64;
    public const int MaxHolds = 256;
    public const int MaxReasonLength = 400;
    public const int MaxProjects = 64;

    /// <summary>The reason that a paused node gives for each job, and a service for each of its projects.</summary>
    public const string PausedReason = "its owner has paused the node";

    private const int MaxScopeLength = 16_384;

    /// <summary>A copy without unknown fields, whose text is safe to print.</summary>
    /// <exception cref="WireFormatException">The report is missing or exceeds a bound.</exception>
    public static NodeReport Checked(NodeReport? report) =>
        new()
        {
            Datasets = { Field.List(Field.Present(report, "report").Datasets, "report.datasets", MaxDatasets, DatasetName) },
            Holds = { Field.List(report!.Holds, "report.holds", MaxHolds, CheckedHold) },
            Projects = { Field.List(report.Projects, "report.projects", MaxProjects, Checked) },
            Roster = report.Roster is { } roster ? RosterMessages.Checked(roster) : null,
            Version = Version.TryParse(report.Version, out var version) ? version.ToString() : "",
            AuthorityEndsUnixS = report.AuthorityEndsUnixS,
            Paused = report.Paused,
            Stays = report.Stays,
        };

    /// <summary>Drops a scope that is too long. An unknown state counts as pending.</summary>
    /// <exception cref="WireFormatException">The ID is too long.</exception>
    public static ProjectStanding Checked(ProjectStanding project) =>
        new()
        {
            Id = Field.Text(project.Id, "report.projects.id"),
            State = Enum.IsDefined(project.State) ? project.State : ProjectState.Pending,
            Scope = project.Scope.Length <= MaxScopeLength ? project.Scope : "",
        };

    /// <summary>Shortens the reason to one line. An unknown kind counts as a refusal.</summary>
    public static JobHold Hold(uint job, HoldKind kind, string reason, bool isFinal = false, bool isQueued = false) =>
        new()
        {
            Job = job,
            IsFinal = isFinal,
            Kind = Enum.IsDefined(kind) ? kind : HoldKind.Refused,
            Queued = isQueued && kind == HoldKind.Loading,
            Reason = string.Concat(reason.Take(MaxReasonLength).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? ' ' : c)),
        };

    /// <exception cref="WireFormatException">The name is not valid.</exception>
    public static string DatasetName(string name) =>
        NodeName.IsValid(name) ? name : throw new WireFormatException($"A dataset's name must have {NodeName.Rule}.");

    private static JobHold CheckedHold(JobHold hold) => Hold(hold.Job, hold.Kind, hold.Reason, hold.IsFinal, hold.Queued);
}
