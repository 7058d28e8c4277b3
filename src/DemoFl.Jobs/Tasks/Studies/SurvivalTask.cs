using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Kaplan-Meier curves and the log-rank test.</summary>
internal sealed class SurvivalTask : StudyTask
{
    public override string Name => SurvivalAnalysis.Name;

    public override string Guide => "guides/survival.md";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [
        QueryKey.Text("step", "TIME", "the time grid's spacing, such as 365/12; none for a grid that fits the data"),
        QueryKey.Text("times", "TIME[,TIME...]", "the times at which to report survival, such as 365,5*365; none for round ones", ','),
    ];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, "formula"];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, "formula"];
}
