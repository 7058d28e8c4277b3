using System.Collections.Concurrent;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Cluster;

/// <summary>Caches the built jobs, which hold models and test data in memory, and the failures to build them. Thread-safe.</summary>
internal sealed class LoadedJobs(JobStore store, IJobDesk desk, TimeProvider clock)
{
    private readonly ConcurrentDictionary<uint, Lazy<(ReplicatedJob? Job, string? Error)>> _loaded = new();

    /// <summary>Told of each job that cannot be built.</summary>
    public Action<uint, string>? Failed { get; set; }

    /// <summary>Builds an unfinished job, or returns the reason that this is impossible.</summary>
    /// <param name="number">The job.</param>
    /// <param name="run">The run that it must match; null before it has one.</param>
    public (ReplicatedJob? Job, string? Error) Load(uint number, RunCreated? run)
    {
        if (store.Find(number) is not { } entry || JobStore.IsOver(entry))
        {
            return (null, "the job is finished");
        }

        if (!_loaded.ContainsKey(number) && entry.Inputs.FirstOrDefault(file => store.IsDamaged(entry, file.Name)) is { } lost)
        {
            return (null, $"no reachable server has an intact copy of {lost.Name}");
        }

        var loaded = _loaded.GetOrAdd(number, _ => new(() => Make(entry))).Value;
        if (loaded.Job is { } job && run is not null && !Matches(job, run))
        {
            return (null, "the job's files on this server differ from those that its run began with");
        }

        return loaded;
    }

    /// <summary>Releases jobs, so that the next <see cref="Load"/> reads their files again.</summary>
    public void Forget(Func<uint, bool> isUnused)
    {
        foreach (uint number in _loaded.Keys.Where(isUnused))
        {
            _loaded.TryRemove(number, out _);
        }
    }

    private static bool Matches(ReplicatedJob loaded, RunCreated run)
    {
        bool hasSameSettings = loaded.Job.Text == run.Job;
        return hasSameSettings && Field.Of(loaded.Start.Hash) == run.ModelHash;
    }

    private (ReplicatedJob?, string?) Make(JobEntry entry)
    {
        try
        {
            return (new ReplicatedJob(entry.Number, desk.Make(entry.Settings, entry.Folder), entry.Folder, clock), null);
        }
        catch (Exception e) when (JobResults.IsJobFault(e))
        {
            Failed?.Invoke(entry.Number, e.Message);
            return (null, e.Message);
        }
    }
}
