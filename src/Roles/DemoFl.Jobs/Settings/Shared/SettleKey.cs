using DemoFl.Coordinator;

namespace DemoFl.Jobs;

/// <summary>The job key that lets a study's sites settle once, before its first sum, without those that are too small or away.</summary>
internal static class SettleKey
{
    public const string Key = JobKeyNames.SettleAfter;

    private static readonly JobSetting<TimeSpan> Wait = JobSetting.Duration(Key, "1s", TimeSpan.FromSeconds(1), TimeSpan.FromDays(30), "");

    public static readonly JobSetting<string> Setting = QueryKey.Text(
        Key,
        Wait.Range,
        "studies, plans and site functions: go on without the sites that have fewer persons than min-rows, and without the named sites "
            + "that have not come within this time; k-min then defaults to 3"
    ) with
    {
        Shapes = false,
        Parse = text => text == QueryKey.None || Wait.Parse(text) is not null ? (text, text) : null,
    };

    public static readonly JobContradiction Rule = new(
        [Key, "task", "epsilon", QueueKeys.Sites, "parties", "k-min", "released", "gather-deadline"],
        "settle-after is for studies, plans and summed site functions without an epsilon; it needs more parties than k-min, all named "
            + "sites among them, and a longer gather-deadline",
        Objection
    );

    /// <summary>The key's value; null if it is not set.</summary>
    public static TimeSpan? SettleAfter(this JobValues values) => values.TextOf(Key) is { } text ? Wait.Parse(text)?.Value : null;

    /// <summary>Whether an announcement's settings have the key.</summary>
    public static bool IsIn(IEnumerable<string> settings) =>
        settings.Any(setting => setting.StartsWith($"{Key}=", StringComparison.Ordinal));

    private static string? Objection(JobValues values)
    {
        if (values.SettleAfter() is not { } wait)
        {
            return null;
        }

        if (!values.Task.CanSettle || values.Epsilon > 0)
        {
            return $"{Key} is set, but applies only to studies, plans and site functions without an epsilon. Leave it out.";
        }

        if (values.TextOf(QueueKeys.Sites) == QueueKeys.AllSites)
        {
            return $"{Key} is set, and sites is all, which waits for every member. Name the sites.";
        }

        if (values.Task.SitesOf(values).Length > values.Parties)
        {
            return $"{Key} is set, and parties is below the number of named sites. Leave parties out.";
        }

        if (values.KMin >= values.Parties)
        {
            return $"{Key} is set, but k-min is {values.KMin}, so none of the {values.Parties} parties can be missing. "
                + $"Name more sites, or leave {Key} out.";
        }

        if (values.TextOf(FunctionKeys.Released) is not null)
        {
            return $"{Key} is set, and the job has released functions, whose tables could reveal a missing site's part of earlier sums. "
                + $"Leave {Key} out.";
        }

        var limit = values.Get(QueueKeys.GatherDeadline);
        return limit > TimeSpan.Zero && limit <= wait ? $"The job would fail at its gather-deadline before {Key}. Raise the former." : null;
    }
}
