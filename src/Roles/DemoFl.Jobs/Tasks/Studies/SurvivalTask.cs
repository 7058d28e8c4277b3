using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Kaplan-Meier curves and the log-rank test.</summary>
internal sealed class SurvivalTask : StudyTask
{
    public override string Name => SurvivalAnalysis.Name;

    public override string Guide => "guides/survival.md";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [
        StudyKeys.Step,
        StudyKeys.Times,
        StudyKeys.HazardRatio,
        StudyKeys.Competing,
        StudyKeys.Censoring,
        StudyKeys.ExactCurves,
        StudyKeys.Rmean,
    ];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, StudyKeys.Formula.Key];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, StudyKeys.Formula.Key];

    public override StudyQuestion QuestionOf(JobValues values)
    {
        bool? isExact = bool.TryParse(values.Get(StudyKeys.ExactCurves), out bool given) ? given : null;
        return base.QuestionOf(values) with { ExactCurves = isExact };
    }

    /// <summary>A project's curves are pooled, unless the question or the project's terms ask for exact ones.</summary>
    /// <param name="question">Any question.</param>
    /// <param name="job">Its job, which may be a plan.</param>
    public static StudyQuestion WithDefaultCurves(StudyQuestion question, JobValues job)
    {
        bool isOpen = question is { Task: SurvivalAnalysis.Name, ExactCurves: null } && !job.PredatesPooledCurves;
        return isOpen && ProjectKeys.TermsOf(job) is { Scope.ExactCurves: false } ? question with { ExactCurves = false } : question;
    }
}
