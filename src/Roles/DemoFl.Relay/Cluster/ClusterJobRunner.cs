using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>Runs jobs on the replicated log, for one period as coordinator.</summary>
internal sealed class ClusterJobRunner(
    IJobReplicator cluster,
    JobCatalog catalog,
    LoadedJobs loaded,
    CoordinatorHost host,
    ClusterFollower follower,
    TimeProvider clock,
    CancellationToken whileElected
) : IJobRunner
{
    private static readonly TimeSpan InputPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(250);

    public async Task<Job> LoadAsync(JobEntry entry, CancellationToken stop)
    {
        for (long began = clock.GetTimestamp(); !await cluster.FetchAsync(entry, entry.Inputs, whileElected); )
        {
            if (stop.IsCancellationRequested || clock.GetElapsedTime(began) > InputPatience)
            {
                break;
            }

            await Task.Delay(Retry, clock, whileElected);
        }

        var run = catalog.SuspendedRun(entry.Number);
        if (entry is { ResumedUnixMs: > 0, RoundsWanted: > 0 } && run.Count == 0 && follower.Job != entry.Number)
        {
            // Without the journal, a new run would spend a privacy budget again.
            throw new JobRefusedException("this server has no run of the job to resume");
        }

        var (job, error) = loaded.Load(entry.Number, run is [var first, ..] ? first.RunCreated : null);
        if (job is null)
        {
            throw new JobRefusedException(error!);
        }

        // Even an empty entry makes the follower open the run's replica.
        var begun = new JobBegun { Job = JobCatalog.Shared(entry), Run = { run.Count > 0 ? run : [OneRun.New(job)] } };
        await host.AgreeAsync(new ClusterNote { JobBegun = follower.Job == entry.Number ? null : begun });
        var replica = follower.Replica
            ?? throw new JobRefusedException("the job's files on this server differ from those that its run began with");
        replica.Flush();
        return replica.Job.Job;
    }

    public async Task<JobOutcome> RunAsync(Job job, IRunObserver observer, CancellationToken stop)
    {
        // Another coordinator may have replaced the replica by now.
        var replica = follower.Replica;
        var progress = follower.Progress;
        whileElected.ThrowIfCancellationRequested();
        JobOutcome? outcome = null;
        try
        {
            return outcome = await host.CoordinateAsync(replica!.Job, job, progress!, observer, stop, whileElected);
        }
        finally
        {
            host.Close();
            if (!whileElected.IsCancellationRequested && (outcome is { Succeeded: true } || !host.Leaving.IsCancellationRequested))
            {
                // A barrier: the run proposes evaluations and report rows without waiting for them.
                await host.AgreeAsync(new ClusterNote());
                replica!.Flush();
                replica.End(outcome?.Succeeded ?? false, outcome?.Reason ?? "");
            }
        }
    }
}
