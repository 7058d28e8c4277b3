using System.Text.Json.Nodes;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Definitions;
using DemoFl.Identity;

namespace DemoFl.Jobs;

/// <summary>The job keys that choose a job's sites, explain it to their owners and limit the wait for them.</summary>
internal static class QueueKeys
{
    public const string Sites = "sites";
    public const string Dataset = "dataset";
    public const string Purpose = "purpose";
    public const string Readers = JobKeyNames.Readers;
    public const string AllSites = "all";
    public const string AnySites = "any";

    private const int MaxPurposeLength = 300;
    private const int MaxReadersLength = 1000;

    public static readonly JobSetting<TimeSpan> GatherDeadline = JobSetting.Duration(
        "gather-deadline",
        "24h",
        TimeSpan.Zero,
        TimeSpan.FromDays(365),
        "in a service's queue: time from a job's first turn after which it fails for lack of parties; 0s for no limit"
    );

    private static readonly JobSetting[] Settings =
    [
        QueryKey.Text(
            Sites,
            "NAME[,NAME...]",
            "the nodes that a server admits to the job and waits for (none: every site of its roster; all: also those online without "
                + "a roster; any: enough of those present); parties defaults to the number of names",
            ','
        ) with
        {
            Shapes = false,
            Parse = text =>
            {
                if (SitesIn(text) is { Length: > 0 } names)
                {
                    return (text, string.Join(',', names));
                }

                return text is QueryKey.None or AllSites or AnySites ? (text, text) : null;
            },
        },
        QueryKey.Text(Dataset, "NAME", "the dataset that each node offers by --dataset NAME=DATA (none: its --data or --trainer)") with
        {
            IsInIdentity = true,
            Form = () => TextOf(NodeName.MaxLength),
            Parse = text => NodeName.IsValid(text) ? (text, text) : null,
        },
        QueryKey.Text(Purpose, $"one line of up to {MaxPurposeLength} characters", "the reason for the job, shown to data owners") with
        {
            Shapes = false,
            Form = () => TextOf(MaxPurposeLength),
            Parse = ParsePurpose,
        },
        QueryKey.Text(
            Readers,
            "NAME[,NAME...]",
            "the users of a service who can see the job, besides its author and administrators "
                + "(auto: all, in a project its analysts, or author with --private-jobs)",
            ','
        ) with
        {
            Default = JobReaders.Auto,
            Range = $"{JobReaders.Auto}, {JobReaders.All}, {JobReaders.Author}, NAME[,NAME...]",
            Shapes = false,
            Form = () =>
                new JsonObject
                {
                    ["type"] = new JsonArray("array", "string"),
                    ["minLength"] = 1,
                    ["maxLength"] = MaxReadersLength,
                },
            Parse = text => ReadersIn(text) is { } list ? (list, list) : null,
        },
        GatherDeadline,
        SettleKey.Setting,
    ];

    public static readonly KeyGroup Group = new("Sites and queue", "operate/server.md#the-job-queue", Settings)
    {
        Derive = v => v.Task.SitesOf(v).Length is > 0 and var count ? [("parties", $"{count}")] : [],
        Rules = [new([Sites, "parties"], "parties is at most the number of sites", Objection), SettleKey.Rule],
    };

    /// <summary>The names in the key's value; empty unless it is a valid list.</summary>
    public static string[] SitesIn(string? text)
    {
        string[]? names = text?.Split(',', StringSplitOptions.TrimEntries);
        if (names is null or [QueryKey.None or AllSites or AnySites])
        {
            return [];
        }

        bool areValidAndDistinct = names.Where(NodeName.IsValid).Distinct().Count() == names.Length;
        return areValidAndDistinct ? names : [];
    }

    private static (string Value, string Canonical)? ParsePurpose(string text)
    {
        string line = text.Trim();
        bool isValid = line.Length is > 0 and <= MaxPurposeLength && !line.Any(char.IsControl);
        return isValid ? (line, line) : null;
    }

    /// <summary>The canonical value, or null if it is invalid. The service checks that the users exist.</summary>
    private static string? ReadersIn(string text)
    {
        // An empty list arrives as this word.
        if (text == QueryKey.None)
        {
            return JobReaders.Author;
        }

        string[] names = text.Split(',', StringSplitOptions.TrimEntries);
        if (text.Length > MaxReadersLength || names.Contains("") || text.Any(char.IsControl))
        {
            return null;
        }

        bool isContradictory = names.Length > 1 && (names.Contains(JobReaders.All) || names.Contains(JobReaders.Auto));
        return isContradictory ? null : string.Join(',', names);
    }

    private static string? Objection(JobValues values) =>
        values.Task.SitesOf(values).Length is > 0 and var count && count < values.Parties
            ? $"parties is {values.Parties}, and sites names only {count}. Name more sites, or leave parties out."
            : null;

    public static JobDescription Apply(JobDescription job, JobValues values) =>
        job with
        {
            Sites = values.Task.SitesOf(values),
            Demand = DemandOf(values),
            Dataset = values.TextOf(Dataset) ?? "",
            Purpose = values.TextOf(Purpose) ?? "",
            GatherDeadline = values.Get(GatherDeadline),
        };

    private static SiteDemand DemandOf(JobValues values)
    {
        int named = values.Task.SitesOf(values).Length;
        if (named > 0)
        {
            return values.Parties < named ? SiteDemand.Enough : SiteDemand.Listed;
        }

        return values.TextOf(Sites) switch
        {
            AllSites => SiteDemand.All,
            AnySites => SiteDemand.Any,
            _ => SiteDemand.Listed,
        };
    }

    private static JsonObject TextOf(int maxLength) =>
        new()
        {
            ["type"] = "string",
            ["minLength"] = 1,
            ["maxLength"] = maxLength,
        };
}
