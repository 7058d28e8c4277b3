using DemoFl.Coordinator.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// A private folder in a compute node's memory, since its temporary folder may lie on the shared file system. Disposal deletes it, and the
/// next one on that machine deletes those of killed agents.
/// </summary>
internal sealed class MemoryFolder : IDisposable
{
    private const string Parent = "/dev/shm";
    private const string Prefix = "demofl-slurm.";
    private const string LockName = "lock";

    private readonly FileStream _lock;

    public MemoryFolder()
    {
        foreach (string other in Directory.GetDirectories(Parent, $"{Prefix}*").Where(OwnFolder.TryRestrict).Where(IsAbandoned))
        {
            CodeFolders.Remove(other);
        }

        FullName = PrivateFolder.Create(Path.Combine(Parent, $"{Prefix}{Guid.NewGuid():N}")).FullName;

        // The lock gets its name only once it is held.
        _lock = File.Open(Path.Combine(FullName, "new"), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None);
        File.Move(_lock.Name, Path.Combine(FullName, LockName));
    }

    public string FullName { get; }

    public void Dispose()
    {
        CodeFolders.Remove(FullName);
        _lock.Dispose();
    }

    private static bool IsAbandoned(string folder)
    {
        try
        {
            using var free = File.Open(Path.Combine(folder, LockName), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
