using DemoFl.Relay.Access;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

internal sealed partial class JobStore
{
    /// <summary>Set by the coordinator while a job uses its time slice; otherwise null.</summary>
    public TurnForecast? Forecast { get; set; }

    /// <summary>Names the jobs ahead of a queued one. This is not stored, so that monitoring does not take it for a stall.</summary>
    public JobEntry WithPlaceInQueue(JobEntry job, DateTimeOffset now)
    {
        if (StoredWaits.IsSuspended(job))
        {
            return new JobEntry(job) { Waiting = DescribeSuspension(job) };
        }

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

        string behind = $"queued behind {JobAccess.Mention(job, running)}";
        if (Forecast is { } forecast && forecast.Running.Number == running.Number)
        {
            return new JobEntry(job) { Waiting = $"{behind}; {forecast.TextFor(job, now)}" };
        }

        var older = jobs.Where(j => j.State == JobState.Waiting && j.Number < job.Number);
        int others = older.Count(j => j.RunsBetweenRounds || !job.RunsBetweenRounds);
        return new JobEntry(job) { Waiting = behind + (others > 0 ? $" and {others} more" : "") };
    }

    /// <summary>Replaces the stored mark, which speaks of queries whichever job has the turn.</summary>
    private string DescribeSuspension(JobEntry job)
    {
        if (job.State != JobState.Waiting)
        {
            // The mark stays until the job's next turn has loaded it.
            return "";
        }

        string state = job.IsDriven ? "suspended between calls" : "suspended";
        var running = Array.Find(All, other => other.State == JobState.Running);
        return running is null ? $"{state} until its next turn" : $"{state} while {JobAccess.Mention(job, running)} runs";
    }
}
