using System.Runtime.InteropServices;

namespace DemoFl.Storage;

/// <summary>
/// Files that are either wholly there after a crash or not at all. Thread-safe, but for two writers of one path: beside it they use one temporary
/// file, which a failure removes and a crash may leave, for the next writer to replace. <see cref="WriteShared"/> is for them.
/// </summary>
internal static partial class DurableFile
{
    /// <summary>EINVAL: some network file systems make directories durable by themselves, or not at all, and have no call for it.</summary>
    private const int NotSupported = 22;

    /// <summary>Writes beside <paramref name="path"/>, fsyncs, renames over it, fsyncs the directory.</summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes its content.</param>
    /// <param name="mode">The mode of the new file on Unix; the system's default without.</param>
    /// <exception cref="IOException">It cannot be made durable. The file is the old or the new one.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder may not be written.</exception>
    public static void Write(string path, Action<Stream> write, UnixFileMode? mode = null) => Write(path, path + ".tmp", write, mode, overwrite: true);

    /// <summary>Likewise, but refuses to replace a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes its content.</param>
    /// <exception cref="IOException">The file exists already, or it cannot be made durable.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder may not be written.</exception>
    public static void WriteNew(string path, Action<Stream> write) => Write(path, path + ".tmp", write, mode: null, overwrite: false);

    /// <summary>Likewise where others, also in other processes, may write the same file at the same time: each has a temporary file of its own.</summary>
    /// <param name="path">The file.</param>
    /// <param name="write">Writes its content.</param>
    /// <param name="mode">The mode of the new file on Unix; the system's default without.</param>
    /// <param name="overwrite">Whether to replace a file. Without, one of those who make it succeeds.</param>
    /// <exception cref="IOException">The file exists already and is not to be replaced, or it cannot be made durable.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder may not be written.</exception>
    public static void WriteShared(string path, Action<Stream> write, UnixFileMode? mode = null, bool overwrite = true) =>
        Write(path, Path.Combine(FolderOf(path), $".{Path.GetFileName(path)}.{Path.GetRandomFileName()}"), write, mode, overwrite);

    /// <summary>Makes a rename or a creation durable. Windows has no such call and needs none.</summary>
    /// <param name="directory">The folder in which it happened.</param>
    /// <exception cref="IOException">The folder may not be read, or the disk failed.</exception>
    public static void SyncDirectory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        int descriptor = Open(directory, 0);
        if (descriptor < 0)
        {
            throw new IOException($"Cannot open the directory {directory} to make it durable: error {Marshal.GetLastPInvokeError()}.");
        }

        int result = Fsync(descriptor);
        int error = Marshal.GetLastPInvokeError();
        _ = Close(descriptor);
        if (result != 0 && error != NotSupported)
        {
            throw new IOException($"Cannot make the directory {directory} durable: error {error}.");
        }
    }

    /// <summary>Replaces a file as a whole, without waiting for the disk. After a power failure it may be missing or damaged.</summary>
    internal static void WriteUnsynced(string path, Action<Stream> write)
    {
        // FileMode.Create truncates, and ext4 sends a truncated file to the disk when it is closed.
        string temporary = path + ".tmp";
        File.Delete(temporary);
        try
        {
            using (var stream = new FileStream(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None))
            {
                write(stream);
            }

            FileRename.Move(temporary, path, overwrite: true);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    private static void Write(string path, string temporary, Action<Stream> write, UnixFileMode? mode, bool overwrite)
    {
        var stream = Create(temporary, mode);
        try
        {
            using (stream)
            {
                write(stream);
                stream.Flush(flushToDisk: true);
            }

            GiveName(temporary, path, overwrite);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }

        SyncDirectory(FolderOf(path));
    }

    private static FileStream Create(string path, UnixFileMode? mode)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None };
        if (mode is not null)
        {
            // Only a file that is made gets a mode.
            File.Delete(path);
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = mode;
            }
            else if (mode == (UnixFileMode.UserRead | UnixFileMode.UserWrite))
            {
                return WindowsPrivateFile.Create(path);
            }
        }

        return new FileStream(path, options);
    }

    private static void GiveName(string temporary, string path, bool overwrite)
    {
        // On Unix, File.Move looks first and renames then: of two that make one file at once, the later would replace the earlier's.
        if (!overwrite && !OperatingSystem.IsWindows() && Link(temporary, path) == 0)
        {
            File.Delete(temporary);
            return;
        }

        // Also where the file exists, which it says, and on file systems without hard links.
        FileRename.Move(temporary, path, overwrite);
    }

    private static string FolderOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path))!;

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string path, string newPath);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(int descriptor);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int descriptor);
}
