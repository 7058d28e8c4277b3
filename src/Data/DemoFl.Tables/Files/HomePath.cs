namespace DemoFl.Tables;

/// <summary>Tilde expansion for paths that no shell has expanded. Thread-safe.</summary>
internal static class HomePath
{
    /// <summary>
    /// Replaces <c>~</c>, alone or before a directory separator, with the user's home folder. A path that exists as written, below a
    /// folder named <c>~</c>, is returned unchanged.
    /// </summary>
    public static string Expand(string path)
    {
        bool hasTilde = path is "~" || (path is ['~', var next, ..] && (next == '/' || next == Path.DirectorySeparatorChar));
        return hasTilde && !Path.Exists(CommandContext.Current.PathOf(path)) && Home is { Length: > 0 } home
            ? Path.Join(home, path[1..])
            : path;
    }

    /// <summary>Expands a path, and finds it in the working folder of the running command.</summary>
    internal static string Locate(string path) => CommandContext.Current.PathOf(Expand(path));

    private static string Home =>
        CommandContext.Current.OwnVariables?.GetValueOrDefault("HOME")
        ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
}
