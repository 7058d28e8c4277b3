namespace DemoFl.Storage;

/// <summary>
/// Resolves symbolic links. <see cref="File.ResolveLinkTarget"/> alone takes the relative target of a bare file name from the root of the
/// file system, and removes ".." from a target without regard to linked folders.
/// </summary>
internal static class Links
{
    /// <summary>The limit of Linux, which ends a cycle.</summary>
    private const int MaxLinks = 40;

    /// <summary>The full path of a link's final target, or else of the path itself. Linked folders keep their names if possible.</summary>
    /// <exception cref="IOException">The path does not exist, or its links form a cycle.</exception>
    public static string TargetOf(string path)
    {
        string full = Path.GetFullPath(path);
        if (File.ResolveLinkTarget(full, returnFinalTarget: true) is not { } target)
        {
            return full;
        }

        return AreSame(target.FullName, full) ? target.FullName : RealPath(full);
    }

    /// <summary>Whether two paths lead to the same place, which need not exist.</summary>
    public static bool AreSame(string one, string other) => RealPath(one) == RealPath(other);

    /// <summary>The full path without any link in it.</summary>
    public static string RealPath(string path)
    {
        var names = new Stack<string>();
        string resolved = Push(Path.GetFullPath(path), folder: "");
        int links = 0;
        while (names.TryPop(out string? name))
        {
            string next = Path.GetFullPath(Path.Combine(resolved, name));
            if (links < MaxLinks && new FileInfo(next).LinkTarget is { } target)
            {
                links++;
                next = Push(target, resolved);
            }

            resolved = next;
        }

        return resolved;

        // Returns the folder from which the pushed names lead on.
        string Push(string target, string folder)
        {
            string root = Path.GetPathRoot(target)!;
            string[] parts = target[root.Length..].Split(['/', Path.DirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries);
            Array.Reverse(parts);
            Array.ForEach(parts, names.Push);
            return root is "" ? folder : root;
        }
    }
}
