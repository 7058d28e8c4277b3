namespace DemoFl.Jobs;

/// <summary>The keys, variants and rules of all tasks. The reader, the help and the JSON schema go by these.</summary>
internal static class JobSettings
{
    /// <summary>In the order of the reference. A later group's defaults take precedence.</summary>
    public static readonly IReadOnlyList<KeyGroup> Groups =
    [
        CommonKeys.Group,
        .. TaskRegistry.All.SelectMany(task => task.Groups),
        CohortKeys.Group,
        QueueKeys.Group,
        ProjectKeys.Group,
        AggregationKeys.Group,
        LeaderKeys.Group,
        DeadlineKeys.Group,
    ];

    /// <summary>In the order of the canonical text.</summary>
    public static readonly IReadOnlyList<JobSetting> All = [.. Groups.SelectMany(g => g.Settings).OrderBy(CanonicalText.PositionOf)];

    public static readonly IReadOnlyList<JobVariant> Variants = [.. Groups.SelectMany(group => group.Variants).Distinct()];

    public static readonly IReadOnlyList<JobContradiction> Rules = [.. Groups.SelectMany(group => group.Rules)];

    public static JobSetting Named(string key) => All.First(setting => setting.Key == key);

    /// <summary>The variants that have their own default for a key, with that default.</summary>
    public static IEnumerable<(JobVariant Variant, string Default)> OtherDefaults(this JobSetting setting) =>
        Variants.Where(variant => variant.Defaults.ContainsKey(setting.Key)).Select(variant => (variant, variant.Defaults[setting.Key]));

    /// <summary>Whether a key is absent from a job's texts, or has the value that it would have anyway.</summary>
    public static bool IsDefaultIn(this JobSetting setting, IReadOnlyDictionary<string, string> texts) =>
        !texts.TryGetValue(setting.Key, out string? text)
        || text == (setting.OtherDefaults().LastOrDefault(other => other.Variant.Holds(texts)).Default ?? setting.Default);
}
