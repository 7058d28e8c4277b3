using DemoFl.Storage;

namespace DemoFl.Coordinator.Storage;

/// <summary>Keeps other users of the machine out of a server's folder, which holds models, results and unpublished sums.</summary>
internal static class PrivateFolder
{
    /// <summary>The only entry of a new volume.</summary>
    public const string LostAndFound = "lost+found";

    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>
    /// Makes the folder if it is missing, and restricts it if it is empty. One with files keeps its mode: it may also have other uses, or
    /// its operator may have opened it on purpose.
    /// </summary>
    public static DirectoryInfo Create(string path)
    {
        var folder = Directory.CreateDirectory(path);
        return folder.EnumerateFileSystemInfos().Any(entry => entry.Name != LostAndFound) ? folder : Restrict(folder);
    }

    /// <summary>Sets mode 0700, or its counterpart on Windows, as far as this user may.</summary>
    public static DirectoryInfo Restrict(DirectoryInfo folder)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsPrivateFile.Restrict(folder);
            return folder;
        }

        try
        {
            // The sticky bit marks a folder that users share, such as /tmp.
            if (!folder.UnixFileMode.HasFlag(UnixFileMode.StickyBit))
            {
                folder.UnixFileMode = Mode;
            }
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            // A volume may belong to another user, or have no modes. Its access is then the operator's choice.
        }

        return folder;
    }
}
