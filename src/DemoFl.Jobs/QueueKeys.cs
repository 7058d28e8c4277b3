using System.Text.Json.Nodes;
using DemoFl.Identity;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>The job keys that choose a job's sites, explain it to their owners and limit the wait for them.</summary>
internal static class QueueKeys
{
    public const string Sites = "sites";
    public const string Dataset = "dataset";
    public const string Purpose = "purpose";
    public const string GatherDeadline = "gather-deadline";

    private const int MaxPurposeLength = 300;

    public static readonly IReadOnlyList<JobSetting> Settings =
    [
        QueryKey.Text(
            Sites,
            "NAME[,NAME...]",
            "the nodes that a server admits to the job (none: any); parties defaults to their number",
            ','
        ) with
        {
            Shapes = false,
            Apply = (text, _) =>
                SitesIn(text) is { Length: > 0 } names ? string.Join(',', names)
                : text == QueryKey.None ? text
                : null,
        },
        QueryKey.Text(Dataset, "NAME", "the dataset that each node offers by --dataset NAME=DATA (none: its --data or --trainer)") with
        {
            IsInIdentity = true,
            CameLater = true,
            Form = () => TextOf(NodeName.MaxLength),
            Apply = (text, _) => NodeName.IsValid(text) ? text : null,
        },
        QueryKey.Text(Purpose, $"one line of up to {MaxPurposeLength} characters", "the reason for the job, shown to data owners") with
        {
            Shapes = false,
            Form = () => TextOf(MaxPurposeLength),
            Apply = (text, _) => text.Trim() is { Length: > 0 and <= MaxPurposeLength } line && !line.Any(char.IsControl) ? line : null,
        },
        JobSetting.Duration(
            GatherDeadline,
            "24h",
            TimeSpan.Zero,
            TimeSpan.FromDays(365),
            "in a service's queue: time from a job's first turn after which it fails for lack of parties; 0s for no limit",
            (_, _) => { }
        ),
    ];

    /// <summary>The names in the key's value; empty unless it is a valid list.</summary>
    public static string[] SitesIn(string? text) =>
        text?.Split(',', StringSplitOptions.TrimEntries) is { } names and not [QueryKey.None]
        && names.Where(NodeName.IsValid).Distinct().Count() == names.Length
            ? names
            : [];

    public static string? Objection(JobValues values) =>
        SitesIn(values.TextOf(Sites)).Length is > 0 and var count && count < values.Parties
            ? $"parties is {values.Parties}, and sites names only {count}. Name more sites, or leave parties out."
            : null;

    public static Job Apply(Job job, JobValues values) =>
        job with
        {
            Sites = SitesIn(values.TextOf(Sites)),
            Dataset = values.TextOf(Dataset) ?? "",
            Purpose = values.TextOf(Purpose) ?? "",
            GatherDeadline = DurationText.TryParse(values.Texts[GatherDeadline], out var deadline) ? deadline : default,
        };

    private static JsonObject TextOf(int maxLength) =>
        new()
        {
            ["type"] = "string",
            ["minLength"] = 1,
            ["maxLength"] = maxLength,
        };
}
