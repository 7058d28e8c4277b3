using System.Collections.Concurrent;
using DemoFl.Coordinator.Calls;
using DemoFl.Coordinator.Storage;
using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Finds a driven job's earlier answers by their hashes, for a server that was away when they were committed. No record lists them, so
/// each file is hashed when a peer first asks. Thread-safe.
/// </summary>
internal sealed class StoredAnswers
{
    private readonly ConcurrentDictionary<(string Path, DateTime Written), JobFileInfo> _described = new();

    public LargeFile? Find(JobEntry[] jobs, Hash256 hash)
    {
        string sha256 = $"{hash}";
        foreach (var job in jobs.Where(job => job.IsDriven))
        {
            try
            {
                var files = StoredCall.NamesIn(job.Folder, before: ulong.MaxValue).Select(name => Describe(job.Folder, name));
                if (files.FirstOrDefault(file => file.Sha256 == sha256) is { } found)
                {
                    return LargeFile.Of(job.Number, found);
                }
            }
            catch (IOException)
            {
                // The job is being deleted.
            }
        }

        return null;
    }

    private JobFileInfo Describe(string folder, string name)
    {
        string path = Path.Combine(folder, name);
        return _described.GetOrAdd((path, File.GetLastWriteTimeUtc(path)), _ => JobFolder.Describe(folder, name));
    }
}
