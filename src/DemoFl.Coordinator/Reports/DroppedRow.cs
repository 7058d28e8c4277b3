using System.Text.Json.Serialization;
using DemoFl.Coordinator.Compatibility;
using DemoFl.Learning;

namespace DemoFl.Coordinator.Reports;

/// <summary>The rounds that ended without a party, for one reason.</summary>
/// <param name="Name">The party's name.</param>
/// <param name="Cause">The reason's category, for programs.</param>
/// <param name="Reason">The reason, for people.</param>
/// <param name="Rounds">In ascending order.</param>
internal sealed record DroppedRow(
    [property: JsonPropertyName("name")] string Name,
    [property: JsonPropertyName("cause")] string Cause,
    [property: JsonPropertyName("reason")] string Reason,
    [property: JsonPropertyName("rounds")] IReadOnlyList<ulong> Rounds
)
{
    public const string Refused = "refused";

    private const int RangesShown = 8;

    public static DroppedRow Of(CoordinatorEvent.Dropped dropped)
    {
        var (cause, reason) = dropped.Cause switch
        {
            OutCause.Declined => OfRefusal(dropped.Reason),
            OutCause.Late => ("tooSlow", DropReasons.TooSlow),
            OutCause.Unkeyed => ("tooSlow", "its keys with the leaders were not ready; if it stays connected, raise key-deadline"),
            OutCause.Unheld => ("disconnected", "its update arrived, but its masks did not reach every leader"),
            _ => ("disconnected", "it was disconnected"),
        };
        return new DroppedRow(dropped.Name, cause, reason, [dropped.Round.Value]);
    }

    /// <summary>The category and the wording of a reason that a party gave.</summary>
    public static (string Cause, string Reason) OfRefusal(string given)
    {
        string reason = Release3Reasons.Translate(given);
        string cause = reason switch
        {
            DropReasons.NoExamples => "noExamples",
            DropReasons.TooSlow => "tooSlow",
            DropReasons.TrainerFailed or DropReasons.Unreachable or DropReasons.Withheld => "failed",
            _ when reason.Contains(" is not finite", StringComparison.Ordinal) => "notFinite",
            _ when reason.Contains(" failed", StringComparison.Ordinal) => "failed",
            _ => Refused,
        };
        return (cause, reason);
    }

    /// <summary>Whether this is a single refusal that a run's reason for failing repeats.</summary>
    public bool IsToldBy(string reason) =>
        (Cause, Rounds.Count) is (Refused, 1) && reason.Contains(Reason.TrimEnd('.'), StringComparison.Ordinal);

    /// <summary>A sentence such as "north was dropped from rounds 1 to 3, 7: its trainer failed", without a full stop.</summary>
    public string Describe()
    {
        // Consecutive rounds have the same distance from their index.
        var ranges = Rounds.Index().GroupBy(r => r.Item - (ulong)r.Index, r => r.Item).ToArray();
        string shown = string.Join(
            ", ",
            ranges.Take(RangesShown).Select(r => r.Count() == 1 ? $"{r.First()}" : $"{r.First()} to {r.Last()}")
        );
        string more = ranges.Skip(RangesShown).Sum(r => r.Count()) is > 0 and var count ? $" and {count} more" : "";
        return $"{Name} was dropped from round{(Rounds.Count == 1 ? "" : "s")} {shown}{more}: {Reason.TrimEnd('.')}";
    }
}
