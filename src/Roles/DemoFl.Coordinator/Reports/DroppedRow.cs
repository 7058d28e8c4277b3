using System.Text.Json.Serialization;
using DemoFl.Learning;

namespace DemoFl.Coordinator.Reports;

/// <summary>The rounds that ended without a party, for one reason.</summary>
/// <param name="Name">The party's name.</param>
/// <param name="Cause">The reason's category, for programs.</param>
/// <param name="Reason">The reason, for people.</param>
/// <param name="Rounds">The protocol's, in ascending order.</param>
internal sealed record DroppedRow(
    [property: JsonPropertyName("name")] string Name,
    [property: JsonPropertyName("cause")] string Cause,
    [property: JsonPropertyName("reason")] string Reason,
    [property: JsonPropertyName("rounds")] IReadOnlyList<ulong> Rounds
)
{
    public const string Refused = "refused";
    public const string Failed = "failed";
    public const string NotFinite = "notFinite";

    private const int RangesShown = 8;

    /// <summary>The job's round for each of <see cref="Rounds"/>; null if they are the same or unknown.</summary>
    [JsonPropertyName("jobRounds")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? JobRounds { get; init; }

    /// <summary>The job's round for each of <see cref="Rounds"/>, as far as it is known.</summary>
    [JsonIgnore]
    public IReadOnlyList<ulong> InJob => JobRounds is { } known && known.Count == Rounds.Count ? known : Rounds;

    public static DroppedRow Of(CoordinatorEvent.Dropped dropped)
    {
        var (cause, reason) = dropped.Cause switch
        {
            OutCause.Declined => (NameOf(dropped.DeclineCause), dropped.Reason),
            OutCause.Late => ("tooSlow", DropReasons.TooSlow),
            OutCause.Unkeyed => ("tooSlow", "its keys with the leaders were not ready; if it stays connected, raise key-deadline"),
            OutCause.Unheld => ("disconnected", "its update arrived, but its masks did not reach every leader"),
            OutCause.GroupIncomplete => ("groupIncomplete", dropped.Reason),
            _ => ("disconnected", "it was disconnected"),
        };
        return new DroppedRow(dropped.Name, cause, dropped.Explanation ?? reason, [dropped.Round.Value])
        {
            JobRounds = dropped.JobRound is { } round && round != dropped.Round.Value ? [round] : null,
        };
    }

    /// <summary>Whether this is a single refusal that a run's outcome quotes.</summary>
    public bool IsToldBy(CoordinatorEffect.Finish outcome) =>
        (Cause, Rounds.Count) is (Refused, 1) && outcome.QuotedRefusals.Contains(Reason);

    /// <summary>A sentence such as "north was dropped from rounds 1 to 3, 7: its trainer failed", without a full stop.</summary>
    public string Describe()
    {
        ulong[] rounds = [.. InJob.Distinct().Order()];

        // Consecutive rounds have the same distance from their index.
        var ranges = rounds.Index().GroupBy(r => r.Item - (ulong)r.Index, r => r.Item).ToArray();
        string shown = string.Join(
            ", ",
            ranges.Take(RangesShown).Select(r => r.Count() == 1 ? $"{r.First()}" : $"{r.First()} to {r.Last()}")
        );
        string more = ranges.Skip(RangesShown).Sum(r => r.Count()) is > 0 and var count ? $" and {count} more" : "";
        return $"{Name} was dropped from round{(rounds.Length == 1 ? "" : "s")} {shown}{more}: {Reason.TrimEnd('.')}";
    }

    /// <summary>The row's warning. Its subject is the row's key, which stays the same as rounds are added.</summary>
    public Diagnostic ToDiagnostic() => TrainingCodes.PartyDropped.Of($"{Name}: {Reason}", Describe());

    private static string NameOf(DeclineCause cause) =>
        cause switch
        {
            DeclineCause.Refused or DeclineCause.ChangedSites or DeclineCause.NoKeys or DeclineCause.TooSmall => Refused,
            DeclineCause.NoExamples => "noExamples",
            DeclineCause.TooSlow => "tooSlow",
            DeclineCause.NotFinite => NotFinite,
            _ => Failed,
        };
}
