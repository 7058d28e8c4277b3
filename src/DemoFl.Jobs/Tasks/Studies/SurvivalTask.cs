using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Kaplan-Meier curves and the log-rank test.</summary>
internal sealed class SurvivalTask : StudyTask
{
    public override string Name => SurvivalAnalysis.Name;

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [QueryKey.Text("step", "TIME", "the time grid's spacing, such as 365/12; none for a round number that fits the data")];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, "formula"];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, "formula"];
}
