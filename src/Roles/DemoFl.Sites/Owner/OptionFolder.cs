namespace DemoFl.Sites;

/// <summary>A folder that an option names, and that need not exist yet.</summary>
internal static class OptionFolder
{
    /// <summary>Makes a folder that an option names.</summary>
    /// <exception cref="CliException">Nothing can be written there.</exception>
    public static void Make(string folder, string option)
    {
        if (Unwritable(folder) is { } unwritable)
        {
            throw new CliException($"{option} {folder} cannot be used: {unwritable}");
        }

        Directory.CreateDirectory(folder);
    }

    /// <summary>Why files cannot be made in a folder, which need not be there yet, and what to do; null when they can.</summary>
    public static string? Unwritable(string folder)
    {
        string place = Nearest(folder);
        if (File.Exists(place))
        {
            return $"{place} is a file. Name a folder.";
        }

        try
        {
            string path = Path.Combine(place, Path.GetRandomFileName());
            using var probe = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"nothing can be written in {place}, {MachineFailure.Reason(e)}. Name a folder that can be written.";
        }
    }

    /// <summary>The folder itself, or the nearest above it that is there.</summary>
    public static string Nearest(string folder)
    {
        string? place = Path.GetFullPath(folder);
        while (place is not null && !Path.Exists(place))
        {
            place = Path.GetDirectoryName(place);
        }

        return place ?? throw new DirectoryNotFoundException($"There is nothing above {folder}.");
    }
}
