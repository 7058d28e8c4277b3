using System.Globalization;

namespace DemoFl.JobCode;

/// <summary>
/// Opens the data, its subfolders and the owner's folders in a container before it gets code. A container can have fewer rights than the
/// node, and code that lists an unreadable folder may find no files and no error.
/// </summary>
internal static class AccessProbe
{
    private const string Told = "its image for a job's code cannot read the site's files";

    private const string UnreadablePrefix = "unreadable ";

    /// <summary>Keeps the command within the kernel's limit on arguments.</summary>
    private const int MaxSubfolders = 2000;

    /// <summary>Prints the position of the first argument that cannot be opened. A missing one is hidden on purpose.</summary>
    private const string Script = $$"""
        position=0
        for path; do
            [ ! -e "$path" ] || true 2>/dev/null <"$path" || { echo "{{UnreadablePrefix}}$position"; exit 1; }
            position=$((position + 1))
        done
        """;

    /// <param name="container">The container, with its data.</param>
    /// <param name="settings">Its runtime.</param>
    /// <param name="data">The dataset's path at the node; null if the code does not read it itself.</param>
    /// <param name="cancellation">Ends the check.</param>
    /// <exception cref="CodeException">A path cannot be read there.</exception>
    public static async Task RequireAsync(Container container, CodeSettings settings, string? data, CancellationToken cancellation)
    {
        List<string> paths = [.. settings.Folders];
        if (data is not null)
        {
            paths.Add(container.Data!);
            paths.AddRange(SubfoldersIn(data).Select(folder => Path.Combine(container.Data!, Path.GetRelativePath(data, folder))));
        }

        if (paths is [])
        {
            return;
        }

        var command = new CodeCommand("/bin/sh", ["-c", Script.ReplaceLineEndings("\n"), "probe", .. paths]);
        await using var process = container.Start(command);
        if (await process.Exit.WaitAsync(cancellation) == 0)
        {
            return;
        }

        if (Array.Find(process.Lines, line => line.StartsWith(UnreadablePrefix, StringComparison.Ordinal)) is not { } unreadable)
        {
            throw new CodeException(Container.Told, $"the image cannot start with the data ({process.LastLine}); check that path");
        }

        // A subfolder's name may be a patient's, and the node's output goes to the system's logs.
        int position = int.Parse(unreadable.AsSpan(UnreadablePrefix.Length), CultureInfo.InvariantCulture);
        string path = settings.Folders.ElementAtOrDefault(position) ?? $"all of {data}";
        string remedy = "let the node's user or its primary group read it, as with `setfacl -R -m u:USER:rX`";
        if (settings.Image!.Engine == ImageEngine.Podman && !Environment.IsPrivilegedProcess)
        {
            remedy += ", or give Podman the runtime crun, which keeps the user's other groups";
        }

        throw new CodeException(Told, $"code in the image cannot read {path}; {remedy}");
    }

    /// <summary>The first subfolders that the node itself can list, each after its parent.</summary>
    private static IEnumerable<string> SubfoldersIn(string data)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        return Directory.Exists(data) ? Directory.EnumerateDirectories(data, "*", options).Take(MaxSubfolders).Where(CanList) : [];
    }

    private static bool CanList(string folder)
    {
        try
        {
            using var entries = Directory.EnumerateFileSystemEntries(folder).GetEnumerator();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
