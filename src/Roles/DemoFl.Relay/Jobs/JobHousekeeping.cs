using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Jobs;

/// <summary>The coordinator's background work on finished jobs.</summary>
internal sealed class JobHousekeeping(int? keptJobs, JobStore store, JobAdoption adoption, Listener listener)
{
    private readonly ILogger _logger = listener.Loggers.CreateLogger<JobHousekeeping>();

    /// <summary>Migrates the records of the finished jobs, and then removes the expired ones after every change.</summary>
    public async Task RunAsync(JobEntry[] finished, CancellationToken stop)
    {
        foreach (var job in finished)
        {
            await TryAsync(job, () => store.ChangeAsync(job.Number, adoption.Adopt));
        }

        while (true)
        {
            var change = store.Change;
            foreach (var job in Expired())
            {
                await TryAsync(job, () => ExpireAsync(job));
            }

            await change.WaitAsync(stop);
        }

        async Task TryAsync(JobEntry job, Func<Task> work)
        {
            try
            {
                stop.ThrowIfCancellationRequested();
                await work();
            }
            catch (Exception e) when (JobResults.IsJobFault(e))
            {
                DamageLog.JobFilesUnusable(_logger, job.Number, e.Message);
            }
        }
    }

    /// <summary>The deleted proposals of projects that have ended, and the oldest jobs beyond the retention limit.</summary>
    private JobEntry[] Expired()
    {
        var byDeletion = store.All.ToLookup(job => job.IsDeleted);
        var surplus = keptJobs is { } kept ? byDeletion[false].Where(MayExpire).OrderBy(job => job.EndedUnixMs).SkipLast(kept) : [];
        return [.. byDeletion[true].Where(MayExpire), .. surplus];
    }

    /// <summary>A project's jobs find its terms in its proposal, which therefore stays until the project has ended.</summary>
    private bool MayExpire(JobEntry job) => JobStore.IsOver(job) && (!Proposals.IsNamed(job, name: "") || HasProjectEnded(job));

    /// <summary>False if the terms cannot be read now.</summary>
    private bool HasProjectEnded(JobEntry job) => Proposals.TermsOf(store, job)?.Scope.HasEndedAt(TimeProvider.System.GetUtcNow()) == true;

    private async Task ExpireAsync(JobEntry job)
    {
        if (await store.DeleteAsync(job.Number))
        {
            listener.Audit.RecordAction(new AuditedAction("(retention)", "delete", JobAccess.InLog(job)) { Job = job.Number });
        }
    }
}
