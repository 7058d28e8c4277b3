using DemoFl.V1;

namespace DemoFl.Relay.Access;

/// <summary>
/// Decides who may see a job, for gRPC, HTTP, the console, logs and metrics. It reads only the job's record, so the decision is the same
/// at every server of a cluster and after a restore. A role's limits apply in addition.
/// </summary>
internal static class JobAccess
{
    /// <summary>Whether the job is kept out of the server's logs and metrics, whose readers are unknown.</summary>
    public static bool IsRestricted(JobEntry job) => ProjectReaders.ApplyTo(job) || JobReaders.IsRestricted(job.Settings);

    /// <summary>The users besides administrators who can see a restricted job, its author first; empty for another job.</summary>
    public static string[] ReadersOf(JobEntry job) =>
        ProjectReaders.ApplyTo(job) ? [.. job.ProjectReaders.DefaultIfEmpty(job.Author)] : JobReaders.Of(job.Settings, job.Author);

    /// <summary>Whether a user may see the job. The caller is null without a token, even on the server's machine.</summary>
    public static bool MaySee(Caller? caller, JobEntry job) => !job.IsDeleted && IsReader(caller, job);

    /// <summary>Like <see cref="MaySee"/>, but also for a deleted proposal, whose readers still see its project.</summary>
    public static bool IsReader(Caller? caller, JobEntry job) =>
        !IsRestricted(job) || (caller is not null && (caller.IsAdministrator || ReadersOf(job).Contains(caller.Name)));

    /// <summary>Whether a user may stop, resume or delete the job.</summary>
    public static bool MayChange(Caller caller, JobEntry job) => caller.IsAdministrator || caller.Name == job.Author;

    /// <summary>Whether a job's messages may describe another. They are stored, so all its readers must be able to see that one.</summary>
    public static bool MayMention(JobEntry job, JobEntry other)
    {
        if (!IsRestricted(other))
        {
            return true;
        }

        if (!IsRestricted(job))
        {
            return false;
        }

        var outsiders = ReadersOf(job).Except([Caller.Admin, .. ReadersOf(other)]);
        return !outsiders.Any();
    }

    /// <summary>The words for another job in a job's messages.</summary>
    public static string Mention(JobEntry job, JobEntry other) => MayMention(job, other) ? $"job {other.Number}" : "a private job";

    /// <summary>The words for a job in the server's log and the audit log.</summary>
    public static string InLog(JobEntry job, string detail = "")
    {
        if (IsRestricted(job))
        {
            return $"job {job.Number} (private)";
        }

        return $"job {job.Number} ({job.Name}){(detail.Length > 0 ? ": " : "")}{detail}";
    }
}
