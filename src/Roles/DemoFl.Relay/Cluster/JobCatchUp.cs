using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Jobs;
using DemoFl.Storage;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Fetches the job records and files that were committed while this server was away, or that its disk has lost or damaged. Every job's
/// files are checked after a start, and whenever a client reads them.
/// </summary>
internal sealed class JobCatchUp(
    JobStore store,
    JobCatalog catalog,
    ClusterFiles files,
    PeerNetwork others,
    ILogger logger,
    TimeProvider clock
)
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private const int MaxDoublings = 7;

    /// <summary>A file that a majority fails to supply this often is lost, and must not hold up membership changes for ever.</summary>
    private const int PassesUntilLost = 5;

    /// <summary>The job records and suspended runs' files that need no further look.</summary>
    private readonly HashSet<JobEntry> _complete = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<LargeFile> _resumable = [];
    private volatile Task? _doneUntil;

    /// <summary>Whether nothing is left to fetch since the last committed change of the jobs. Thread-safe.</summary>
    public bool IsDone => _doneUntil is { IsCompleted: false };

    public async Task RunAsync(CancellationToken stop)
    {
        await Task.Yield();
        for (int failures = 0, refusals = 0; ; stop.ThrowIfCancellationRequested())
        {
            var change = catalog.Change;
            bool reachesMajority = others.Reached.Count * 2 >= others.Count;
            if (await PassAsync(stop))
            {
                failures = 0;
                refusals = 0;
                _doneUntil = change;
                await change.WaitAsync(stop);
            }
            else
            {
                refusals = reachesMajority ? refusals + 1 : 0;
                _doneUntil = refusals >= PassesUntilLost ? change : null;
                await Task.WhenAny(change, Task.Delay(FirstRetry * (1 << Math.Min(failures++, MaxDoublings)), clock, stop));
            }
        }
    }

    /// <summary>Fetches the missing and damaged ones of a job's files, and returns whether all are intact. Thread-safe.</summary>
    public async Task<bool> FetchAsync(JobEntry job, IEnumerable<JobFileInfo> wanted, CancellationToken cancellation)
    {
        bool hasAll = true;
        string folder = store.FolderOf(job.Number);
        foreach (var file in wanted.Where(f => !JobFolder.Holds(folder, f)))
        {
            if (await files.DownloadAsync(LargeFile.Of(job.Number, file), null).WaitAsync(cancellation) is not { } content)
            {
                hasAll = false;
                continue;
            }

            if (Path.Combine(folder, file.Name) is var damaged && File.Exists(damaged))
            {
                DamageLog.Repairing(logger, damaged);
            }

            using var scratch = store.NewScratch();
            string path = Path.Combine(scratch.Path, file.Sha256);
            DurableFile.Write(path, content.WriteTo);
            store.Restore(job.Number, file, path);
        }

        return hasAll;
    }

    private async Task<bool> PassAsync(CancellationToken stop)
    {
        bool hasAll = true;
        foreach (uint number in catalog.Missed)
        {
            hasAll &= await TryAsync(number, () => RecallAsync(number, stop));
        }

        // Unfinished jobs first, since this server may have to resume them.
        var jobs = store.All;
        _complete.IntersectWith(jobs);
        foreach (var job in jobs.Where(j => !_complete.Contains(j)).OrderBy(JobStore.IsOver).ThenByDescending(j => j.Number))
        {
            hasAll &= await TryAsync(job.Number, () => RepairAsync(job, stop)) && _complete.Add(job);
        }

        LargeFile[] suspended = [.. catalog.SuspendedFiles];
        _resumable.IntersectWith(suspended);
        foreach (var file in suspended.Where(f => !_resumable.Contains(f)))
        {
            hasAll &= await files.TryFetchAsync(file, null) && _resumable.Add(file);
        }

        return hasAll;
    }

    private Task<bool> RepairAsync(JobEntry job, CancellationToken stop)
    {
        if (job.Results.Count > 0)
        {
            // The job is then stored as on a server that missed its run.
            RunReplica.SetAsideDamagedJournal(store.FolderOf(job.Number), logger);
        }

        return FetchAsync(job, JobStore.Listed(job), stop);
    }

    private async Task<bool> TryAsync(uint job, Func<Task<bool>> fetch)
    {
        try
        {
            return await fetch();
        }
        catch (Exception e) when (JobResults.IsJobFault(e))
        {
            DamageLog.JobFilesUnusable(logger, job, e.Message);
            return false;
        }
    }

    /// <summary>A finished job changes only by a resumption, so the peers' latest record stands in for the log's.</summary>
    private async Task<bool> RecallAsync(uint number, CancellationToken stop)
    {
        var records = new List<JobEntry>();
        foreach (var peer in others.Reached)
        {
            try
            {
                var client = new V1.Institution.InstitutionClient(new GuardedInvoker(others.LinkTo(peer).Connection.Control));
                records.Add(await client.RecallAsync(new JobNumber { Number = number }, null, DateTime.UtcNow + Patience, stop));
            }
            catch (RpcException)
            {
                stop.ThrowIfCancellationRequested();
            }
        }

        if (records.MaxBy(JobCatalog.StageOf) is { } found)
        {
            catalog.Restore(found);
        }

        return records.Count > 0;
    }
}
