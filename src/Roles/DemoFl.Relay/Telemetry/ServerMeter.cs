using System.Diagnostics.Metrics;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Presence;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Relay.Telemetry;

/// <summary>Metrics that every server reports for its whole life: also between jobs, and as a follower. Thread-safe.</summary>
internal sealed class ServerMeter : IDisposable
{
    private static readonly string[] States = ["waiting", "running", "stalled", "succeeded", "failed", "stopped"];

    private readonly Meter _meter = new(RelayMeter.Name);

    /// <param name="folder">The server's folder.</param>
    /// <param name="current">Supplies the jobs and nodes.</param>
    /// <param name="certificateEnds">Returns the expiry of the TLS certificate; null without one.</param>
    /// <param name="clock">The time source.</param>
    public ServerMeter(string folder, CurrentRun current, Func<DateTimeOffset>? certificateEnds, TimeProvider clock)
    {
        _meter.CreateObservableGauge(
            "demofl.disk.available",
            () => Disk(folder, space => space.Free),
            "By",
            "Free space on the file system of the server's folder."
        );
        _meter.CreateObservableGauge(
            "demofl.disk.size",
            () => Disk(folder, space => space.Total),
            "By",
            "Size of the file system of the server's folder."
        );
        _meter.CreateObservableGauge(
            "demofl.jobs",
            () => ByState(current.Jobs?.Store.All),
            "{job}",
            "Stored jobs by state. A stalled job cannot continue; a waiting one only waits for its turn."
        );
        _meter.CreateObservableGauge(
            "demofl.job.waits",
            () => Waits(current),
            "{wait}",
            "1 for each site that a stalled job waits for, with the cause; only at the coordinator."
        );
        _meter.CreateObservableGauge(
            "demofl.job.failure.age",
            () => FailureAge(current.Jobs?.Store.All ?? [], clock),
            "s",
            "Time since a stored job last failed; absent if none has."
        );
        _meter.CreateObservableGauge(
            "demofl.nodes.online",
            () => OnlineNodes.Names(current).Count,
            "{node}",
            "Nodes connected to this server, in a run or waiting for a job."
        );
        _meter.CreateObservableCounter(
            "demofl.relay.io",
            current.Traffic.Measure,
            "By",
            "Bytes of gRPC messages, by traffic category and direction."
        );
        if (certificateEnds is not null)
        {
            _meter.CreateObservableGauge(
                "demofl.tls.certificate.expiry",
                () => (certificateEnds() - clock.GetUtcNow()).TotalSeconds,
                "s",
                "Time until the server's TLS certificate expires; negative once expired."
            );
        }
    }

    public void Dispose() => _meter.Dispose();

    private static IEnumerable<Measurement<int>> ByState(JobEntry[]? jobs)
    {
        if (jobs is null)
        {
            yield break;
        }

        var byState = jobs.Where(job => !job.IsDeleted).ToLookup(StateLabel);
        foreach (string state in States)
        {
            yield return new Measurement<int>(byState[state].Count(), Tag("demofl.job.state", state));
        }
    }

    private static string StateLabel(JobEntry job) => JobStore.IsStalled(job) ? "stalled" : job.State.ToString().ToLowerInvariant();

    private static IEnumerable<Measurement<int>> Waits(CurrentRun current)
    {
        var jobs = current.Jobs?.Store.All ?? [];
        foreach (var job in jobs.Where(job => JobStore.IsStalled(job) && !JobAccess.IsRestricted(job)))
        {
            var number = Tag("demofl.job", (long)job.Number);
            foreach (var wait in current.Waits.GetValueOrDefault(job.Number, []).Take(JobWait.MaxPerJob))
            {
                yield return new Measurement<int>(1, number, Tag("demofl.site", wait.Site), Tag("demofl.cause", wait.Cause));
            }
        }
    }

    private static Measurement<double>[] FailureAge(JobEntry[] jobs, TimeProvider clock)
    {
        var failed = jobs.Where(job => job is { State: JobState.Failed, IsDeleted: false });
        if (failed.MaxBy(job => job.EndedUnixMs) is not { } last)
        {
            return [];
        }

        long milliseconds = clock.GetUtcNow().ToUnixTimeMilliseconds() - last.EndedUnixMs;
        return [new(milliseconds / 1000.0)];
    }

    private static KeyValuePair<string, object?> Tag(string name, object value) => new(name, value);

    /// <summary>No value for an unusable folder, which the readiness probe reports.</summary>
    private static Measurement<long>[] Disk(string folder, Func<DiskSpace, long> read) =>
        DiskSpace.Of(folder) is { } space ? [new(read(space))] : [];
}
