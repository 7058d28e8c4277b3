using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>A run that began before <c>deadline-cap</c> existed keeps its fixed deadlines, unless the job now names a cap.</summary>
internal static class FixedDeadlines
{
    public static bool Apply(string folder, JobValues values) =>
        !values.IsGiven(DeadlineKeys.Cap.Key) && !JobRecord.Read(folder).ContainsKey(DeadlineKeys.Cap.Key) && StoredJob.HasRun(folder);
}
