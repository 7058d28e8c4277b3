using DemoFl.Privacy;

namespace DemoFl.Jobs;

/// <summary>The job key <c>level</c>.</summary>
internal static class LevelKey
{
    public const string Key = "level";

    public static readonly JobSetting Setting = QueryKey.Choice(
        Key,
        "the protection level, which every owner must accept; auto: dp with an epsilon, otherwise strict where the task has it",
        ["auto", .. ProtectionLevels.Names.Keys]
    );

    /// <summary>The level that the job names; null for auto.</summary>
    public static ProtectionLevel? NamedLevel(this JobValues values) =>
        ProtectionLevels.Names.TryGetValue(values.Texts.GetValueOrDefault(Key, ""), out var level) ? level : null;

    /// <summary>The job's level, with auto resolved.</summary>
    public static ProtectionLevel Level(this JobValues values) =>
        values.NamedLevel() ?? (values.Epsilon > 0 ? ProtectionLevel.Dp : ProtectionLevel.Strict);
}
