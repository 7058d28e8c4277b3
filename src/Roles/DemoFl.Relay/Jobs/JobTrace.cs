using System.Text;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The facts by which <see cref="RelatedJobs"/> compares a job. They hold no setting or result, and outlive the job.</summary>
/// <param name="HasModel">Whether the job trains; otherwise it evaluates.</param>
/// <param name="Dataset">The name of the nodes' dataset.</param>
/// <param name="Models">Digests of its start, of the models that it evaluates, and of its results.</param>
/// <param name="IsExactFit">Whether the result follows from the rows, whatever the start.</param>
/// <param name="KMin">The job's k_min.</param>
/// <param name="IsRestricted">Whether only some users could read the job.</param>
/// <param name="Sites">The sites of its sums; empty before <see cref="WithSitesOf"/>, and if it has committed none.</param>
internal sealed record JobTrace(
    bool HasModel,
    string? Dataset,
    string[] Models,
    bool IsExactFit,
    int KMin,
    bool IsRestricted,
    string[] Sites
)
{
    /// <summary>A job's trace without its sites, which cost more to read; null if the job is not compared.</summary>
    public static JobTrace? Of(JobEntry job, IJobDesk desk)
    {
        if (desk.OriginOf(job) is not { } origin)
        {
            return null;
        }

        // The start of a built-in model names the job's columns.
        string[] models = [origin.Start, .. origin.Evaluated, .. job.Results.Select(file => file.Sha256)];
        string[] digests = Array.ConvertAll(models, model => $"{Hash256.Of(Encoding.UTF8.GetBytes(model))}");
        return new JobTrace(job.HasModel, origin.Dataset, digests, origin.IsExactFit, origin.KMin, JobAccess.IsRestricted(job), Sites: []);
    }

    public ComparedJob AsJob(uint number) =>
        new(number, HasModel, Dataset, Models, IsExactFit, KMin) { Sites = Sites, IsHidden = IsRestricted };

    /// <summary>Adds the sites from a run folder: those of the journal, and of the report where that has more.</summary>
    public JobTrace WithSitesOf(string folder)
    {
        try
        {
            var progress = JobFolder.ProgressIn(folder);
            var sites = HasModel
                ? ModelAttendance.ReportIn(folder, progress)?.Sites?.TookPart
                : Participation.In(progress?.LastCommit)?.Asked;
            return this with { Sites = sites ?? [] };
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return this;
        }
    }
}
