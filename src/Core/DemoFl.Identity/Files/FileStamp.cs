using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>Detects changes to a file without reading it. Follows symbolic links, which secret mounts swap on update.</summary>
/// <param name="ChangedAt">The last write time.</param>
/// <param name="Length">The size in bytes.</param>
internal readonly record struct FileStamp(DateTime ChangedAt, long Length)
{
    /// <summary>The current stamp; default if the file does not exist.</summary>
    public static FileStamp Of(string path)
    {
        try
        {
            var file = new FileInfo(Links.TargetOf(path));
            return file.Exists ? new FileStamp(file.LastWriteTimeUtc, file.Length) : default;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }
}
