using DemoFl.Identity;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>The bounds of a <see cref="NodeReport"/>.</summary>
internal static class NodeReports
{
    public const int MaxDatasets = 64;
    public const int MaxHolds = 256;
    public const int MaxReasonLength = 400;

    /// <summary>A copy without unknown fields, whose text is safe to print.</summary>
    /// <exception cref="WireFormatException">The report is missing or exceeds a bound.</exception>
    public static NodeReport Checked(NodeReport? report) =>
        new()
        {
            Datasets = { Field.List(Field.Present(report, "report").Datasets, "report.datasets", MaxDatasets, DatasetName) },
            Holds = { Field.List(report!.Holds, "report.holds", MaxHolds, CheckedHold) },
            Roster = report.Roster is { } roster ? RosterMessages.Checked(roster) : null,
            Version = Version.TryParse(report.Version, out var version) ? version.ToString() : "",
            AuthorityEndsUnixS = report.AuthorityEndsUnixS,
        };

    /// <summary>Shortens the reason to one line. An unknown kind counts as a refusal.</summary>
    public static JobHold Hold(uint job, HoldKind kind, string reason, bool isQueued = false) =>
        new()
        {
            Job = job,
            Kind = Enum.IsDefined(kind) ? kind : HoldKind.Refused,
            Queued = isQueued && kind == HoldKind.Loading,
            Reason = string.Concat(reason.Take(MaxReasonLength).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? ' ' : c)),
        };

    /// <exception cref="WireFormatException">The name is not valid.</exception>
    public static string DatasetName(string name) =>
        NodeName.IsValid(name) ? name : throw new WireFormatException($"A dataset's name must have {NodeName.Rule}.");

    private static JobHold CheckedHold(JobHold hold) => Hold(hold.Job, hold.Kind, hold.Reason, hold.Queued);
}
