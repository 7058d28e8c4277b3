using DemoFl.Relay.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Jobs;

/// <summary>Pauses a standalone server's queue while its disk is full. Not thread-safe.</summary>
internal sealed class DiskPause(JobStore store, Listener listener, TimeProvider clock)
{
    /// <summary>The waiting text of every unfinished job during a pause.</summary>
    public const string Reason = "the server's disk is full; the queue continues when there is space";

    /// <summary>Space for a journal, a report and a job's record.</summary>
    private const long SmallFiles = 1 << 20;

    /// <summary>A round's 64-bit closing sum, its checkpoint and the best model.</summary>
    private const int BytesPerParameter = 16;
    private const int MaxDoublings = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = listener.Loggers.CreateLogger<DiskPause>();
    private long _room = SmallFiles;

    /// <summary>The pauses since the queue last made progress.</summary>
    public int Count { get; private set; }

    /// <summary>A cluster's server exits instead, so that one with space takes over.</summary>
    public bool Covers(Exception failure) => store.Cluster is null && FullDisk.Caused(failure);

    /// <summary>Sets the space that ends a pause to that of one round of this job.</summary>
    public void Expect(Job job) => _room = SmallFiles + ((long)BytesPerParameter * job.Definition.LongestAnswer);

    /// <summary>Notes that the queue has made progress.</summary>
    public void Reset() => Count = 0;

    /// <summary>Repeats a write until the disk has space for it.</summary>
    public async Task RepeatAsync(Func<Task> write, CancellationToken leaving)
    {
        while (true)
        {
            try
            {
                await write();
                return;
            }
            catch (Exception e) when (Covers(e))
            {
                await WaitAsync(e, leaving);
            }
        }
    }

    /// <summary>Waits for space. The shortest wait doubles while the queue makes no progress, because a job may need more.</summary>
    public async Task WaitAsync(Exception failure, CancellationToken leaving)
    {
        Log.QueuePaused(_logger, failure.Message);
        long began = clock.GetTimestamp();
        var shortest = Interval * (1 << Math.Min(Count++, MaxDoublings));
        do
        {
            foreach (var job in store.All.Where(job => !JobStore.IsOver(job)))
            {
                listener.Current.Waits[job.Number] = [new JobWait("", JobWait.ServerDisk, Reason)];
            }

            store.ExplainUnstored(Reason);
            await Task.Delay(Interval, clock, leaving);
        } while (clock.GetElapsedTime(began) < shortest || !HasRoom());

        store.ExplainUnstored("");
        Log.QueueResumed(_logger);
    }

    /// <summary>Allocates the space. Unlike the file system's free count, a write also respects quotas.</summary>
    private bool HasRoom()
    {
        try
        {
            using var scratch = store.NewScratch();
            string path = Path.Combine(scratch.Path, "room");
            using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, preallocationSize: _room);
            RandomAccess.Write(file, new byte[SmallFiles], 0);
            RandomAccess.FlushToDisk(file);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
