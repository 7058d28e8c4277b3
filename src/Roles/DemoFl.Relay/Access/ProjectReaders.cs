using DemoFl.Consent;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Presence;
using DemoFl.V1;

namespace DemoFl.Relay.Access;

/// <summary>The readers of a project's jobs. Owners approve a project for its analysts, so a job can name no others.</summary>
internal static class ProjectReaders
{
    /// <summary>Whether a job asks within a project. A proposal has no results, and is listed like any other job.</summary>
    public static bool ApplyTo(JobEntry job) =>
        job.Inputs.Any(file => file.Name == JobInput.Project.Name) && !Proposals.IsNamed(job, name: "");

    /// <summary>The reason why a new job's key <c>readers</c> does not fit its project, or null.</summary>
    public static string? ObjectionTo(JobEntry job, ProjectTerms terms)
    {
        var outsiders = JobReaders.Of(job.Settings, job.Author).Except([job.Author, Caller.Admin, .. terms.Scope.Analysts]);
        return JobReaders.TextIn(job.Settings) == JobReaders.All || outsiders.Any()
            ? $"readers: only the analysts of the project {terms.Name} can read its results. "
                + "Leave readers out, or propose the project again with more analysts."
            : null;
    }

    /// <summary>The job with its readers: the analysts whom it names, or else all, without those whom an owner has removed.</summary>
    /// <param name="job">A job of the project.</param>
    /// <param name="terms">The project.</param>
    /// <param name="presence">The nodes, which report their owners' narrowing; null if none is online yet.</param>
    public static JobEntry AddTo(JobEntry job, ProjectTerms terms, NodePresence? presence)
    {
        IEnumerable<string> readers = terms.Scope.Analysts;
        if (JobReaders.IsRestricted(job.Settings))
        {
            readers = readers.Intersect(JobReaders.Of(job.Settings, job.Author));
        }

        foreach (var (site, standing) in presence?.StandingsOf(terms.Request.Id) ?? [])
        {
            if (terms.Sites.Contains(site) && ProjectScope.Find(standing.Scope) is { } narrowed)
            {
                readers = readers.Intersect(narrowed.Analysts);
            }
        }

        var changed = job.Clone();
        changed.ProjectReaders.Clear();
        changed.ProjectReaders.Add(readers.Prepend(job.Author).Distinct());
        return changed;
    }
}
