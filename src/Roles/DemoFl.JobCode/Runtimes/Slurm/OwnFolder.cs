namespace DemoFl.JobCode;

/// <summary>Tells this user's folders from entries that other users have put in a shared folder under the same names.</summary>
internal static class OwnFolder
{
    /// <summary>Sets mode 0700, which only the owner or root can. False for a link, and for a missing or another user's folder.</summary>
    public static bool TryRestrict(string path)
    {
        if (OperatingSystem.IsWindows() || !IsFolder(path))
        {
            return false;
        }

        try
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

            // Its owner may have replaced it by a link meanwhile.
            return IsFolder(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static bool IsFolder(string path) => new DirectoryInfo(path) is { LinkTarget: null, Exists: true };
}
