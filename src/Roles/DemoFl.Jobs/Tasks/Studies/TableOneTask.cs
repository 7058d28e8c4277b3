using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Baseline characteristics by group.</summary>
internal sealed class TableOneTask : StudyTask
{
    public override string Name => TableOne.Name;

    public override IReadOnlyList<JobSetting> Settings { get; } = [StudyKeys.By, SiteKeys.BySite];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, StudyKeys.Columns.Key];
}
