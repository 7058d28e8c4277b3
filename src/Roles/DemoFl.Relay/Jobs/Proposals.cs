using DemoFl.Consent;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.Relay.Presence;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// A service's projects. Each is stored in the job that has proposed it, and the nodes report how it stands at their sites. That record
/// stays until the project has ended, even if the job is deleted.
/// </summary>
internal static class Proposals
{
    /// <summary>Whether a job is the proposal of this name or number. An empty name stands for every proposal.</summary>
    public static bool IsNamed(JobEntry job, string name)
    {
        bool isProposal = job.Settings.GetValueOrDefault(JobKeyNames.Task) == ProjectTerms.Key;
        return isProposal && (name is "" || name == $"{job.Number}" || name == job.Settings.GetValueOrDefault(JobInput.Project.Key));
    }

    /// <summary>The proposals that a name stands for. One that was withdrawn leaves the name to the other versions.</summary>
    public static JobEntry[] Named(IEnumerable<JobEntry> jobs, string name)
    {
        JobEntry[] named = [.. jobs.Where(job => IsNamed(job, name))];
        var standing = Array.FindAll(named, job => job.State != JobState.Stopped);
        return name is "" || standing is [] ? named : standing;
    }

    /// <summary>Returns unless a job proposes a version of a project in whose newest version the caller has no part.</summary>
    /// <exception cref="JobRefusedException">The name is taken.</exception>
    public static async Task RequireAnalystAsync(
        JobStore store,
        JobEntry job,
        Caller caller,
        DateTimeOffset now,
        CancellationToken cancellation
    )
    {
        if (caller.IsAdministrator || !IsNamed(job, name: ""))
        {
            return;
        }

        string name = job.Settings[JobInput.Project.Key];

        // A proposal fails if one owner denies it, and the others' approvals still stand.
        var newest = store.All.LastOrDefault(other => IsNamed(other, name) && other.State != JobState.Stopped);
        if (newest is null || newest.Author == caller.Name)
        {
            return;
        }

        await (store.Cluster?.FetchAsync(newest, newest.Inputs, cancellation) ?? Task.CompletedTask);
        var scope = TermsOf(store, newest)?.Scope;
        if (scope is null || !(scope.HasEndedAt(now) || scope.Analysts.Contains(caller.Name)))
        {
            throw new JobRefusedException(
                $"Only its analysts or an administrator can propose a version of the project {name}. "
                    + "Ask one of them, or choose another name."
            );
        }
    }

    /// <summary>The terms that a job proposes; null for any other job, and if they cannot be read.</summary>
    public static ProjectTerms? TermsOf(JobStore store, JobEntry job) => IsNamed(job, name: "") ? ProjectOf(store, job) : null;

    /// <summary>The terms of the project that a job proposes or asks within; null if it has none, or they cannot be read.</summary>
    public static ProjectTerms? ProjectOf(JobStore store, JobEntry job)
    {
        try
        {
            string? path = JobInput.Project.CopyIn(store.FolderOf(job.Number));
            return path is null ? null : ProjectTerms.Find(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// Marks a finished proposal as deleted, if its project has not ended. Returns false for any other job, which can be removed at once.
    /// So can a proposal whose terms are lost, because it would block its name.
    /// </summary>
    public static async Task<bool> TryHideAsync(JobStore store, JobEntry job, DateTimeOffset now, CancellationToken cancellation)
    {
        if (IsNamed(job, name: "") && store.Cluster is { } cluster)
        {
            await cluster.FetchAsync(job, job.Inputs, cancellation);
        }

        if (TermsOf(store, job) is not { } terms || terms.Scope.HasEndedAt(now))
        {
            return false;
        }

        var stored = await store.ChangeAsync(job.Number, AsDeleted);
        return stored is { IsDeleted: true };

        // The job may have been resumed meanwhile.
        static JobEntry? AsDeleted(JobEntry latest) => JobStore.IsOver(latest) ? new JobEntry(latest) { IsDeleted = true } : null;
    }

    public static ProjectEntry EntryOf(JobEntry job, ProjectTerms terms, NodePresence presence, Func<string, string?> exclusionOf)
    {
        var entry = new ProjectEntry
        {
            Number = job.Number,
            Author = job.Author,
            Terms = terms.Text,
            IsJobDeleted = job.IsDeleted,
        };
        var standings = presence.StandingsOf(terms.Request.Id);
        var online = presence.Online.Select(node => node.Name).ToHashSet();
        var paused = presence.Online.Where(node => node.Paused).Select(node => node.Name).ToHashSet();
        var refusals = presence.HoldsOf(job.Number).Where(site => site.Hold.Kind == HoldKind.Refused);
        var reasons = refusals.ToLookup(site => site.Name, site => site.Hold.Reason);
        string failure = job.State == JobState.Failed ? job.Reason : "";
        foreach (string site in terms.Sites)
        {
            string? pause = paused.Contains(site) ? NodeReports.PausedReason : null;
            bool hasApproved = standings.GetValueOrDefault(site)?.State == ProjectState.Approved;
            string? refusal = (hasApproved ? pause : reasons[site].FirstOrDefault()) ?? exclusionOf(site);
            entry.Sites.Add(
                new ProjectSite
                {
                    Name = site,
                    Online = online.Contains(site),
                    Standing = standings.GetValueOrDefault(site),
                    Refusal = refusal ?? (standings.ContainsKey(site) || !online.Contains(site) ? "" : failure),
                }
            );
        }

        return entry;
    }
}
