namespace DemoFl.Storage;

/// <summary>The free bytes and the size of a file system.</summary>
internal sealed record DiskSpace(long Free, long Total)
{
    /// <summary>Null if the folder is unusable, or its file system does not tell.</summary>
    public static DiskSpace? Of(string folder)
    {
        try
        {
            var drive = new DriveInfo(Path.GetFullPath(folder));
            return new DiskSpace(drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
