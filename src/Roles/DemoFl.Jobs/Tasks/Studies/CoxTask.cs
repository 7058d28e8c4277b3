using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>Cox regression, stratified by site.</summary>
internal sealed class CoxTask : StudyTask
{
    public override string Name => CoxAnalysis.Name;

    public override string Guide => "guides/survival.md";

    public override IReadOnlyList<JobSetting> Settings { get; } = [StudyKeys.PhTest, StudyKeys.At, StudyKeys.Periods];

    public override IReadOnlyList<string> SharedKeys =>
        [
            .. base.SharedKeys,
            StudyKeys.Formula.Key,
            StudyKeys.Weights.Key,
            StudyKeys.Robust.Key,
            StudyKeys.Imputations.Key,
            StudyKeys.Impute.Key,
            StudyKeys.Times.Key,
            StudyKeys.Competing.Key,
            StudyKeys.Censoring.Key,
            SiteKeys.BySite.Key,
        ];

    public override IReadOnlyList<string> RequiredKeys => [.. base.RequiredKeys, StudyKeys.Formula.Key];
}
