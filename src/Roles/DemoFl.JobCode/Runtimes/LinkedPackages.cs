namespace DemoFl.JobCode;

/// <summary>Finds the packages of a library that lie elsewhere, without searching each package's files.</summary>
internal static class LinkedPackages
{
    /// <summary>The library's own links, and the folders into which the files of its Python packages are linked.</summary>
    public static IEnumerable<string> In(string library)
    {
        foreach (var entry in Directory.Exists(library) ? new DirectoryInfo(library).GetFileSystemInfos() : [])
        {
            if (entry.LinkTarget is not null)
            {
                yield return entry.FullName;
            }
            else if (entry.Extension == ".dist-info" && UnpackedWheelOf(entry.FullName) is { } wheel)
            {
                yield return wheel;
            }
        }
    }

    /// <summary>Under uv's link mode symlink, each file is a link into a copy of the wheel in uv's cache.</summary>
    private static string? UnpackedWheelOf(string metadata)
    {
        if (new FileInfo(Path.Combine(metadata, "METADATA")).LinkTarget is not { } target)
        {
            return null;
        }

        var original = Directory.GetParent(Path.GetFullPath(target, metadata));
        return original?.Name == Path.GetFileName(metadata) ? original.Parent?.FullName : null;
    }
}
