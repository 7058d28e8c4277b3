using DemoFl.Coordinator;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Relay.Access;

/// <summary>Fixes the readers of a new job. Thread-safe.</summary>
internal sealed class ReaderPolicy(ServerSettings settings, CurrentRun current, TokenStore tokens, ServerMembers members)
{
    private IEnumerable<(string Name, ServerView View)> Servers => current.Servers?.Warnings.Views ?? [];

    /// <summary>Stores the service's default in the job's settings, so that changing that default leaves the job as it is.</summary>
    public void Apply(JobEntry job)
    {
        // A failover to a server that lacks the option must not publish the next job.
        bool isDefault = settings.HasPrivateJobs || Servers.Any(server => server.View.PrivateJobs);
        if (isDefault && JobReaders.TextIn(job.Settings) == JobReaders.Auto)
        {
            job.Settings[JobKeyNames.Readers] = JobReaders.Author;
        }
    }

    /// <summary>A mistyped name would lock a colleague out, and admit the next user who gets that name.</summary>
    /// <exception cref="JobRefusedException">A reader is no user.</exception>
    public void RequireUsers(JobEntry job)
    {
        var users = tokens.All.Concat(members.People).Select(user => user.Name).Append(Caller.Admin);
        if (JobReaders.Of(job.Settings, job.Author).Except(users).FirstOrDefault() is { } unknown)
        {
            throw new JobRefusedException($"readers: the server has no user '{unknown}'. Write users' names, or author, or all.");
        }
    }
}
