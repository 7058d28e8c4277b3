namespace DemoFl.JobCode;

/// <summary>
/// Opens the data and the owner's folders in a container before it gets code. A container can have fewer rights than the node, and code
/// that lists an unreadable folder may find no files and no error.
/// </summary>
internal static class AccessProbe
{
    private const string Told = "its image for a job's code cannot read the site's files";

    /// <summary>Prints the first of its arguments that cannot be opened.</summary>
    private const string Script = """for path; do true 2>/dev/null <"$path" || { echo "$path"; exit 1; }; done""";

    /// <param name="container">The container, with its data.</param>
    /// <param name="settings">Its runtime.</param>
    /// <param name="data">The dataset's path at the node; null if the code does not read it itself.</param>
    /// <param name="cancellation">Ends the check.</param>
    /// <exception cref="CodeException">A path cannot be read there.</exception>
    public static async Task RequireAsync(Container container, CodeSettings settings, string? data, CancellationToken cancellation)
    {
        string[] paths = data is null ? [.. settings.Folders] : [container.Data!, .. settings.Folders];
        if (paths is [])
        {
            return;
        }

        await using var process = container.Start(new CodeCommand("/bin/sh", ["-c", Script, "probe", .. paths]));
        if (await process.Exit.WaitAsync(cancellation) == 0)
        {
            return;
        }

        if (Array.Find(process.Lines, paths.Contains) is not { } unreadable)
        {
            throw new CodeException(Container.Told, $"the image cannot start with the data ({process.LastLine}); check that path");
        }

        string path = unreadable == container.Data ? data! : unreadable;
        string remedy = "let the node's user or its primary group read it, as with `setfacl -R -m u:USER:rX`";
        if (settings.Image!.Engine == ImageEngine.Podman && !Environment.IsPrivilegedProcess)
        {
            remedy += ", or give Podman the runtime crun, which keeps the user's other groups";
        }

        throw new CodeException(Told, $"code in the image cannot read {path}; {remedy}");
    }
}
