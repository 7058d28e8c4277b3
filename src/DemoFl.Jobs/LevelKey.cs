using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Jobs;

/// <summary>The job key <c>level</c>.</summary>
internal static class LevelKey
{
    public const string Key = "level";

    public static JobSetting Setting =>
        QueryKey.Choice(
            Key,
            "the protection level, which every owner must accept; auto: dp with an epsilon, otherwise strict where task and nodes have it",
            ["auto", .. ProtectionLevels.Names.Keys]
        );

    /// <summary>The level that the job names; null for auto.</summary>
    public static ProtectionLevel? NamedLevel(this JobValues values) =>
        ProtectionLevels.Names.TryGetValue(values.Texts.GetValueOrDefault(Key, ""), out var level) ? level : null;

    /// <summary>The job's level, with auto resolved.</summary>
    public static ProtectionLevel Level(this JobValues values) =>
        values.NamedLevel() ?? (values.IsPrivate ? ProtectionLevel.Dp : ProtectionLevel.Strict);

    /// <summary>The error for a level that contradicts the job, or that its task lacks; otherwise null.</summary>
    public static string? Objection(JobValues values)
    {
        if (values.NamedLevel() is null && !(values.IsPrivate && values.Task is QueryTask))
        {
            return null;
        }

        var (level, task) = (values.Level(), values.Task.ConsentFor(values) ?? Declarations.Training);
        string[] offered =
        [
            .. Declarations.OfTask(task).Select(d => d.Level?.Name()).OfType<string>().Distinct().Order(StringComparer.Ordinal),
        ];
        string remedy = offered is [] ? "Leave level out." : $"Set level to {string.Join(" or ", offered)}.";
        return values.IsLedger ? "level is set, but does not apply to layout ledger. Leave it out; epsilon adds noise."
            : level == ProtectionLevel.Dp && values.Task is QueryTask && !offered.Contains(level.Name())
                ? $"task {task} has no level dp and takes no epsilon. {remedy} With an epsilon, task statistics describes the data, and "
                    + "task training with model linear fits a linear or logistic model."
            : !offered.Contains(level.Name()) ? $"task {task} has no level {level.Name()}. {remedy}"
            : level == ProtectionLevel.Dp ? (values.IsPrivate ? null : "level is dp, and epsilon is not set. Set it, for example to 1.")
            : values.IsPrivate ? $"epsilon is set, which means level dp, and level is {level.Name()}. Leave one of them out."
            : values.Task is TrainingTask && !values.HasSchema
                ? $"level is {level.Name()}, which in training covers the preparation of tables. Set schema, or leave level out."
            : null;
    }
}
