using DemoFl.Analytics.Migration;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>
/// Up to release 8, statistics and regressions that named no level were announced without one. A job's text identifies its stored run, so
/// it keeps that name. Such a run may also be a <see cref="FinishedQuery"/>.
/// </summary>
internal static class QueryTexts
{
    public static Job AsStored(Job job, JobValues values)
    {
        if (values.NamedLevel() is not null)
        {
            return job;
        }

        string text = job.Text.Replace($" subject={job.Subject!.Name} ", $" subject={values.Task.Name} ", StringComparison.Ordinal);
        return job with { Text = text, Subject = new FinishedQueryRun(job.Subject) };
    }
}
