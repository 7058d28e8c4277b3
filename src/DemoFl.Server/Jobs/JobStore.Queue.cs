using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

internal sealed partial class JobStore
{
    /// <summary>Names the jobs ahead of a queued one. This is not stored, so that monitoring does not take it for a stall.</summary>
    public JobEntry WithPlaceInQueue(JobEntry job, DateTimeOffset now)
    {
        var queued = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(job.SubmittedUnixMs, job.ResumedUnixMs));
        if (job.State != JobState.Waiting || job.Waiting.Length > 0 || now - queued < JobTurn.Noticeable)
        {
            return job;
        }

        var jobs = All;
        if (Array.Find(jobs, j => j.State == JobState.Running) is not { } running)
        {
            return job;
        }

        var older = jobs.Where(j => j.State == JobState.Waiting && j.Number < job.Number);
        int others = older.Count(j => j.RunsBetweenRounds || !job.RunsBetweenRounds);
        return new JobEntry(job) { Waiting = $"queued behind job {running.Number}" + (others > 0 ? $" and {others} more" : "") };
    }
}
