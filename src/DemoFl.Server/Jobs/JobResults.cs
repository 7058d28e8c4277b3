using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Turns a job's folder into its final results, and lists them in its record. Nothing writes to the folder afterwards.</summary>
internal sealed class JobResults(JobStore store, IJobDesk desk)
{
    /// <summary>Whether the exception is a fault of one job's settings or files, which must not end the server.</summary>
    public static bool IsJobFault(Exception e) =>
        e is JobRefusedException or IOException or InvalidDataException or UnauthorizedAccessException;

    /// <summary>Writes the result files and the last event of a job that has just ended.</summary>
    public JobEntry Conclude(JobEntry job)
    {
        string folder = Directory.CreateDirectory(store.FolderOf(job.Number)).FullName;
        string? checkpoint = JobFolder.LastCheckpoint(folder, job.RoundsCommitted);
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
                UpdateReport(Path.Combine(folder, RunReport.FileName), outcome);
                desk.Conclude(events.Writer, outcome);
            }
            catch (Exception e) when (IsJobFault(e))
            {
                job = new JobEntry(job) { State = JobState.Failed, Reason = $"its results cannot be written: {e.Message}" };
                desk.Conclude(events.Writer, outcome with { Succeeded = false, Reason = job.Reason, Checkpoint = null });
            }
        }

        return WithResults(job, folder, checkpoint);
    }

    /// <summary>Makes a job of an earlier release self-contained, as far as its files are still there. Returns null for no change.</summary>
    public JobEntry? Adopt(JobEntry job)
    {
        if (job.Results.Count > 0)
        {
            return null;
        }

        string folder = store.FolderOf(job.Number);
        var adopted = job.Inputs.Count > 0 ? job : new JobEntry(job) { Inputs = { AdoptInputs(job, folder) } };

        // Without the last checkpoint, leave the list to a coordinator that has it.
        if (
            JobStore.IsOver(job)
            && JobFolder.LastCheckpoint(folder, job.RoundsCommitted) is var checkpoint
            && (checkpoint is not null || job.RoundsCommitted == 0)
        )
        {
            adopted = WithResults(adopted, folder, checkpoint);
        }

        return adopted.Equals(job) ? null : adopted;
    }

    private static JobEntry WithResults(JobEntry job, string folder, string? checkpoint) =>
        new(job) { Results = { JobFolder.ResultsIn(folder, checkpoint).Select(name => JobFolder.Describe(folder, name)) } };

    private static void UpdateReport(string path, JobOutcome outcome)
    {
        if (RunReport.Read(path) is { } report && (report.Reason, report.Checkpoint) != (outcome.Reason, outcome.Checkpoint))
        {
            (report with { Succeeded = outcome.Succeeded, Reason = outcome.Reason, Checkpoint = outcome.Checkpoint }).Write(path);
        }
    }

    /// <summary>Copies the files that the settings name, unless they have changed since the job's run began.</summary>
    private JobFileInfo[] AdoptInputs(JobEntry job, string folder)
    {
        var named = JobInput.NamedBy(job.Settings).ToArray();
        string journal = Path.Combine(folder, RunFiles.Journal);
        try
        {
            bool hasRun = File.Exists(journal) || job.RoundsCommitted > 0;
            if (
                named.Length == 0
                || (hasRun && Journal.CreationIn(Journal.Peek(journal).Records, journal).Job != desk.Make(job.Settings, folder).Text)
            )
            {
                return [];
            }

            foreach (var (input, path) in named.Where(n => n.Input.CopyIn(folder) is null))
            {
                input.Keep(desk.PathOf(path), folder);
            }

            return [.. named.Select(n => JobFolder.Describe(folder, n.Input.Name))];
        }
        catch (Exception e) when (IsJobFault(e))
        {
            // An unfinished job fails with this error at its turn. A finished one needs no inputs.
            return [];
        }
    }
}
