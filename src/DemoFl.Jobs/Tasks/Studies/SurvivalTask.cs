using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Kaplan-Meier curves and the log-rank test.</summary>
internal sealed class SurvivalTask : StudyTask
{
    public override string Name => SurvivalAnalysis.Name;

    public override string Guide => "guides/survival.md";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [StudyKeys.Step, StudyKeys.Times, StudyKeys.HazardRatio, StudyKeys.Competing];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, StudyKeys.Formula.Key];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, StudyKeys.Formula.Key];
}
