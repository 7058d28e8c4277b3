using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Baseline characteristics by group.</summary>
internal sealed class TableOneTask : StudyTask
{
    public override string Name => TableOne.Name;

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [QueryKey.Text("by", "COLUMN or EXPRESSION", "the groups to compare; the key columns selects the variables")];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, "columns"];
}
