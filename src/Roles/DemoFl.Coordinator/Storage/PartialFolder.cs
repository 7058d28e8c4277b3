namespace DemoFl.Coordinator.Storage;

/// <summary>
/// A hidden folder in which a command prepares its output, beside the destination so that a rename publishes it. Disposal deletes it. Its
/// owner holds a lock file, by which the next command in the same place recognises and deletes the folder of a killed one.
/// </summary>
internal sealed class PartialFolder : IDisposable
{
    private const string Prefix = ".demofl-partial-";
    private const string LockExtension = ".lock";

    private readonly FileStream _lock;

    /// <param name="destination">The file or folder that the command makes. Missing parent folders are created.</param>
    public PartialFolder(string destination)
    {
        string parent = Directory.CreateDirectory(System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(destination))!).FullName;
        for (int attempt = 1; _lock is null; attempt++)
        {
            Path = System.IO.Path.Combine(parent, $"{Prefix}{Guid.NewGuid():N}");
            try
            {
                _lock = Lock(Path + LockExtension, FileMode.CreateNew);
            }
            catch (IOException) when (attempt < 3)
            {
                // Creating and locking are two system calls, and another command's cleanup may come between them.
            }
        }

        // Where the file system ignores locks, a running command looks like a killed one.
        using (var again = TryLock(_lock.Name))
        {
            foreach (string other in again is null ? Directory.GetFiles(parent, $"{Prefix}*{LockExtension}") : [])
            {
                using var abandoned = TryLock(other);
                if (abandoned is not null)
                {
                    Delete(abandoned);
                }
            }
        }

        Directory.CreateDirectory(Path);
    }

    public string Path { get; } = "";

    public void Dispose() => Delete(_lock);

    private static FileStream Lock(string path, FileMode mode) => new(path, mode, FileAccess.ReadWrite, FileShare.None);

    private static FileStream? TryLock(string path)
    {
        try
        {
            return Lock(path, FileMode.Open);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Deletes the lock file last, so that the next command retries whatever is left.</summary>
    private static void Delete(FileStream held)
    {
        try
        {
            using (held)
            {
                if (held.Name[..^LockExtension.Length] is var folder && Directory.Exists(folder))
                {
                    Directory.Delete(folder, recursive: true);
                }
            }

            File.Delete(held.Name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Leftovers cost only space, and must not fail a command whose output is complete.
        }
    }
}
