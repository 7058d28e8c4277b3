using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Before release 3, a job's record listed neither its inputs nor its results, and before release 9 not the readers of a project's job.
/// The coordinator adds these lists.
/// </summary>
internal sealed class JobAdoption(JobStore store, IJobDesk desk)
{
    /// <summary>A finished job of an earlier release has no list of results until it is adopted, and is taken as found.</summary>
    public static IEnumerable<JobFileInfo> Unlisted(JobEntry job, string folder) =>
        JobStore.IsOver(job) && job.Results.Count == 0 && Directory.Exists(folder)
            ? JobResults.WithResults(job, folder, JobFolder.LastCheckpoint(folder, job.RoundsCommitted)).Results
            : [];

    /// <summary>Makes a job of an earlier release self-contained, as far as its files are still there. Null for no change.</summary>
    public JobEntry? Adopt(JobEntry job)
    {
        if (ProjectReaders.ApplyTo(job) && job.ProjectReaders.Count == 0 && Proposals.ProjectOf(store, job) is { } project)
        {
            return ProjectReaders.AddTo(job, project, presence: null);
        }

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
            adopted = JobResults.WithResults(adopted, folder, checkpoint);
        }

        return adopted.Equals(job) ? null : adopted;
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
                || (hasRun && Journal.CreationIn(Journal.Peek(journal).Records, journal).Job != desk.Make(job.Settings).Text)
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
        catch (Exception e) when (JobResults.IsJobFault(e))
        {
            // An unfinished job fails with this error at its turn. A finished one needs no inputs.
            return [];
        }
    }
}
