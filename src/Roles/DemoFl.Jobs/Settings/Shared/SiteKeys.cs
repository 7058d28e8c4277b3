using DemoFl.Analytics.BySite;

namespace DemoFl.Jobs;

/// <summary>The job key that asks for each site's own figures. A task takes it among its <see cref="JobTask.SharedKeys"/>.</summary>
internal static class SiteKeys
{
    public static readonly JobSetting<bool> BySite = JobSetting.Flag(
        SiteRelease.Key,
        false,
        "also report each site's own figures, if every owner consents"
    );

    /// <summary>The longest answer of a job, given that of its pooled rounds.</summary>
    public static int LongestAnswer(JobValues values, int pooled) => values.Get(BySite) ? Math.Max(pooled, SiteRelease.MaxWords) : pooled;
}
