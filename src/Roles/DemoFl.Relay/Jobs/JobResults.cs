using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Turns a job's folder into its final results, and lists them in its record. Nothing writes to the folder afterwards.</summary>
internal sealed class JobResults(JobStore store, IJobDesk desk)
{
    /// <summary>The results that a resumed run goes on writing.</summary>
    private static readonly string[] Continued = [RunFiles.Best, RunReport.FileName, JobFolder.Events];

    /// <summary>Whether the exception is a fault of one job's settings or files, which must not end the server.</summary>
    public static bool IsJobFault(Exception e) =>
        e is JobRefusedException or IOException or InvalidDataException or UnauthorizedAccessException;

    /// <summary>Writes the result files and the last event of a job that has just ended.</summary>
    public JobEntry Conclude(JobEntry job)
    {
        string folder = Directory.CreateDirectory(store.FolderOf(job.Number)).FullName;
        store.EventLogs.Close(store.FolderOf(job.Number));
        string? checkpoint = JobFolder.DiscardsSums(job) ? null : JobFolder.LastCheckpoint(folder, job.RoundsCommitted);
        new ReportDisk(Path.Combine(folder, RunReport.FileName), TimeProvider.System).Repair();

        // What the job's earlier end derived from its checkpoint has lost its hashes, and must not pass for a new result.
        foreach (string stale in job.ResumedUnixMs > 0 ? JobFolder.ResultsIn(folder, checkpoint: null).Except(Continued) : [])
        {
            File.Delete(Path.Combine(folder, stale));
        }

        string[] damaged = [.. JobFolder.ResultsIn(folder, checkpoint).Where(name => JobFolder.IsDamagedModel(folder, name))];
        if (damaged.Length > 0)
        {
            // Listing a damaged file would give it a valid hash.
            checkpoint = damaged.Any(JobFolder.IsCheckpoint) ? null : checkpoint;
            job = new JobEntry(job)
            {
                State = damaged.Any(JobFolder.IsCheckpoint) ? JobState.Failed : job.State,
                Reason =
                    job.Reason.TrimEnd('.') + string.Concat(damaged.Select(name => $"; {name} is damaged and is not among the results")),
            };
        }

        var outcome = new JobOutcome(job.State == JobState.Succeeded, job.Reason, checkpoint)
        {
            IsStopped = job.State == JobState.Stopped,
            Rounds = ((int)job.RoundsCommitted, (int)job.RoundsWanted),
            Settings = job.Settings,
        };
        using (var events = new JobEventLog(folder))
        {
            try
            {
                UpdateReport(Path.Combine(folder, RunReport.FileName), job, outcome);
                desk.Conclude(events.Writer, outcome);
            }
            catch (Exception e) when (IsJobFault(e) && !FullDisk.Caused(e))
            {
                job = new JobEntry(job) { State = JobState.Failed, Reason = $"its results cannot be written: {e.Message}" };
                desk.Conclude(events.Writer, outcome with { Succeeded = false, Reason = job.Reason, Checkpoint = null });
            }
        }

        return WithResults(job, folder, checkpoint, damaged);
    }

    public static JobEntry WithResults(JobEntry job, string folder, string? checkpoint, params string[] damaged) =>
        new(job) { Results = { JobFolder.ResultsIn(folder, checkpoint).Except(damaged).Select(name => JobFolder.Describe(folder, name)) } };

    /// <summary>A job that ends while it waits has no run that would complete its report.</summary>
    private static void UpdateReport(string path, JobEntry job, JobOutcome outcome)
    {
        if (RunReport.Read(path) is not { } report)
        {
            return;
        }

        int missing = (int)job.RoundsCommitted - report.Rounds.Count;
        bool isTold = report.Findings.Any(found => found.Is(TrainingCodes.ReportIncomplete));
        bool hasUntoldGap = missing > 0 && !job.RunsBetweenRounds && !isTold;
        if (hasUntoldGap)
        {
            report = report.WithDiagnostics([TrainingCodes.ReportIncomplete.Of(ReportFile.LackOf(missing, (int)job.RoundsCommitted))]);
        }

        if (hasUntoldGap || (report.Reason, report.Checkpoint) != (outcome.Reason, outcome.Checkpoint))
        {
            (report with { Succeeded = outcome.Succeeded, Reason = outcome.Reason, Checkpoint = outcome.Checkpoint }).Write(path);
        }
    }
}
