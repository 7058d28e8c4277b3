using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Cox regression, stratified by site.</summary>
internal sealed class CoxTask : StudyTask
{
    public override string Name => CoxAnalysis.Name;

    public override string Guide => "guides/survival.md";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [QueryKey.Choice("ph-test", "the function of time for a test of proportional hazards", QueryKey.None, "identity", "log")];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, "formula", "weights", "robust"];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, "formula"];
}
