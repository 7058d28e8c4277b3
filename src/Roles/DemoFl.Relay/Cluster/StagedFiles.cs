using DemoFl.Coordinator.Storage;
using DemoFl.Storage;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Durable, immutable copies of files that have no place in a run folder yet: a job's files until their log entry commits, and the rounds
/// of a job that this server cannot load. They let it acknowledge entries and supply its peers all the same. Thread-safe.
/// </summary>
internal sealed class StagedFiles(string serverFolder)
{
    private readonly string _folder = Path.Combine(serverFolder, "cluster", "staged");

    /// <summary>The file's path, or null if it is not staged.</summary>
    public string? Find(LargeFile file) => PathOf(file) is var path && File.Exists(path) ? path : null;

    /// <summary>The path of any staged file with this content, or null.</summary>
    public string? Find(Hash256 hash) => Matching($"*-{hash}").FirstOrDefault();

    public void Write(LargeFile file, Action<Stream> write)
    {
        if (!Directory.Exists(_folder))
        {
            DurableFile.SyncDirectory(Directory.CreateDirectory(_folder).Parent!.FullName);
        }

        DurableFile.WriteShared(PathOf(file), write);
    }

    /// <summary>Stages a job's file from a local folder, and returns whether that had the right content.</summary>
    public bool TryCopy(LargeFile file, string folder)
    {
        string path = Path.Combine(folder, file.Info!.Name);
        using var source = File.Exists(path) ? JobFolder.OpenRead(path) : null;
        if (source is null || JobFolder.Describe(source, file.Info.Name).Sha256 != file.Info.Sha256)
        {
            return false;
        }

        source.Position = 0;
        Write(file, source.CopyTo);
        return true;
    }

    public void Delete(LargeFile file)
    {
        if (Find(file) is { } path)
        {
            File.Delete(path);
        }
    }

    /// <summary>Deletes the files of the jobs that need them no longer.</summary>
    public void Sweep(Predicate<uint> isSettled)
    {
        foreach (string path in Matching("*"))
        {
            string number = Path.GetFileName(path).Split('-')[0];
            if (uint.TryParse(number, out uint job) && isSettled(job))
            {
                File.Delete(path);
            }
        }
    }

    private string[] Matching(string pattern) => Directory.Exists(_folder) ? Directory.GetFiles(_folder, pattern) : [];

    private string PathOf(LargeFile file) =>
        Path.Combine(_folder, $"{file.Job}-{(file.Info is { } info ? IdOf(info.Name) : $"{file.Kind}{file.Round}")}-{file.Hash}");

    private static string IdOf(string name) => Hash256.Of(System.Text.Encoding.UTF8.GetBytes(name)).ToString()[..16];
}
