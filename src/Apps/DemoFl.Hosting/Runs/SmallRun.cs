using DemoFl.Hosting.Telemetry;
using DemoFl.Jobs;
using DemoFl.Learning;

namespace DemoFl.Hosting.Runs;

/// <summary>Decides whether a local run is so small that starting processes would take much of its time.</summary>
internal static class SmallRun
{
    internal const int MaxParties = 10;

    /// <summary>The limit if every party has a running trainer. Their nodes hold no data, and mostly wait.</summary>
    internal const int MaxTrainers = 1_000;

    /// <summary>The limit for the parties' tables together. Beyond it, starting processes is under a tenth of a study's time.</summary>
    internal const long MaxTableBytes = 256 << 20;

    /// <summary>The nodes of one process share its heap, and a study of a compressed table can take this many times the file.</summary>
    private const int HeapPerTableByte = 64;

    /// <summary>The limit for the start model, whose copies every round allocates in each node.</summary>
    internal const long MaxModelBytes = 4 << 20;

    public static bool FitsOneProcess(JobValues job, RunOptions options)
    {
        // Metrics and spans are collected per process.
        if (options.HttpPort is not null || OtlpExport.IsConfigured)
        {
            return false;
        }

        // The caller has chosen to run its commands in one process.
        if (!CommandContext.Current.OwnsProcess)
        {
            return true;
        }

        bool areTrainers = options.Parties.All(party => party is { Trainer: not null, IsScript: false });
        int most = areTrainers ? MaxTrainers : MaxParties;

        // Spares exist to replace a process that dies.
        if (options.Parties.Count == 0 || options.Parties.Count > most || options.Spares > 0)
        {
            return false;
        }

        if (File.Exists(job.Start) && new FileInfo(job.Start).Length > MaxModelBytes)
        {
            return false;
        }

        long bytes = 0;
        foreach (var party in options.Parties.Where(party => party.Trainer is null))
        {
            if (SizeOf(party.Data) is not { } size)
            {
                return false;
            }

            bytes += size;
        }

        return bytes <= Math.Min(MaxTableBytes, MemoryLimit.OfProcess.Available / HeapPerTableByte);
    }

    /// <summary>Null for a folder, a query or generated data, and for an invalid dataset, which its node reports.</summary>
    private static long? SizeOf(string data)
    {
        try
        {
            string? path = Datasets.PlaceOf(data);
            bool isTable = File.Exists(path) && !path.EndsWith(".sql", StringComparison.OrdinalIgnoreCase);
            return isTable ? new FileInfo(Storage.Links.TargetOf(path!)).Length : null;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return null;
        }
    }
}
