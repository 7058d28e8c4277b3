namespace DemoFl.Tables;

/// <summary>Tilde expansion for paths that no shell has expanded. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class HomePath
{
    /// <summary>
    /// Replaces <c>~</c>, alone or before a directory separator, with the user's home folder. A path that exists as written, below a
    /// folder named <c>~</c>, is returned unchanged.
    /// </summary>
    public static string Expand(string path)
    {
        bool hasTilde = path is "~" || (path is ['~', var next, ..] && (next == '/' || next == Path.DirectorySeparatorChar));
        return hasTilde && !Path.Exists(path) && Home is { Length: > 0 } home ? Path.Join(home, path[1..]) : path;
    }

    private static string Home =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
}
