using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Runs one job and writes its event log to the run folder.</summary>
internal static class JobExecution
{
    /// <summary>In characters.</summary>
    private const int LongestEvent = 1 << 16;

    /// <summary>Runs the job and returns its final state and outcome.</summary>
    /// <param name="store">Supplies the job's folder.</param>
    /// <param name="desk">Writes its events.</param>
    /// <param name="entry">The job.</param>
    /// <param name="run">Executes the job with the given observer.</param>
    /// <param name="leaving">Cancelled at shutdown or failover. A job interrupted by it resumes later.</param>
    public static async Task<(JobState State, JobOutcome Outcome)> TakeAsync(
        JobStore store,
        IJobDesk desk,
        JobEntry entry,
        Func<IRunObserver, Task<JobOutcome>> run,
        CancellationToken leaving
    )
    {
        // The buffer fits the longest event, so that a concurrent reader sees whole lines.
        using var events = new StreamWriter(
            new FileStream(store.EventsOf(entry.Number), FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0),
            bufferSize: LongestEvent
        );
        var outcome = await OutcomeAsync(() => run(desk.Observe(events)));
        if (leaving.IsCancellationRequested && !outcome.Succeeded)
        {
            return (JobState.Waiting, outcome with { Reason = "" });
        }

        desk.Conclude(events, outcome with { Settings = entry.Settings });
        return (
            outcome.Succeeded ? JobState.Succeeded
            : outcome.IsStopped ? JobState.Stopped
            : JobState.Failed,
            outcome
        );
    }

    private static async Task<JobOutcome> OutcomeAsync(Func<Task<JobOutcome>> run)
    {
        try
        {
            return await run();
        }
        catch (Exception e) when (e is JobRefusedException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return new JobOutcome(Succeeded: false, e.Message, Checkpoint: null);
        }
    }
}
