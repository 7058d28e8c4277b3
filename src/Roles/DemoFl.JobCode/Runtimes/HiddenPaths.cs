using DemoFl.Storage;

namespace DemoFl.JobCode;

internal enum MountKind
{
    Bind,
    EmptyFolder,
    Link,
}

/// <summary>One read-only entry of the code's file system.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Source">The path at the node, or a link's text.</param>
/// <param name="Target">The path for the code.</param>
internal sealed record Mount(MountKind Kind, string Source, string Target);

/// <summary>The node's secrets and other datasets, which stay out of sight inside any folder that a job's code is shown.</summary>
internal sealed class HiddenPaths
{
    private const int NamesShown = 10;

    /// <summary>Bubblewrap takes 9,000 arguments, and each mount needs three.</summary>
    private const int MaxMounts = 2000;

    private readonly HashSet<string> _hidden;
    private readonly string[] _searched;
    private int _mounts;

    /// <param name="hidden">The paths that the node knows.</param>
    /// <param name="searched">The owner's files and folders, where other nodes may have left secrets.</param>
    public HiddenPaths(IEnumerable<string> hidden, IEnumerable<string> searched)
    {
        _hidden = [.. hidden.Select(Links.RealPath)];
        string[] paths = [.. searched];
        _searched = Array.ConvertAll(paths, Links.RealPath);
        foreach (string path in paths)
        {
            HideSecretsIn(path);
        }
    }

    /// <summary>The hidden files, and from each hidden folder one file that the owner does not show.</summary>
    public IEnumerable<string> Files => _hidden.Select(path => File.Exists(path) ? path : FileIn(path)).OfType<string>();

    public static bool IsInside(string path, string folder) => path.StartsWith($"{folder}/", StringComparison.Ordinal);

    /// <summary>Whether a path leads to a hidden one, or into it.</summary>
    public bool Encloses(string path) => _hidden.Any(hidden => IsInside($"{Links.RealPath(path)}/", hidden));

    /// <summary>The mounts that show a path without the hidden paths in it.</summary>
    /// <exception cref="CodeException">They cannot be left out.</exception>
    public List<Mount> MountsOf(string path, string target)
    {
        string real = Links.RealPath(path);
        if (_hidden.Contains(real) || real == "/")
        {
            string reason = $"the sandbox cannot show {path}, which is the node's own or another dataset; separate them";
            throw new CodeException(Sandbox.Told, reason);
        }

        if (!_hidden.Any(hidden => IsInside(hidden, real)))
        {
            return [new Mount(MountKind.Bind, real, target)];
        }

        // A mount that covers a file ends when the file is replaced, so the folder is rebuilt from its other entries.
        List<Mount> mounts = [new(MountKind.EmptyFolder, real, target)];
        foreach (var entry in new DirectoryInfo(real).EnumerateFileSystemInfos().Where(entry => !IsHidden(entry.FullName)))
        {
            _mounts++;
            if (_mounts > MaxMounts)
            {
                throw new CodeException(Sandbox.Told, $"{path} has too many entries to hide the node's files among them; move those out");
            }

            string inner = Path.Combine(target, entry.Name);
            mounts.AddRange(entry.LinkTarget is { } link ? [new Mount(MountKind.Link, link, inner)] : MountsOf(entry.FullName, inner));
        }

        return mounts;
    }

    private string? FileIn(string folder)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = Directory.Exists(folder) ? Directory.EnumerateFiles(folder, "*", options) : [];
        return files.FirstOrDefault(file => !Array.Exists(_searched, shown => IsInside($"{file}/", shown)));
    }

    /// <summary>Hides the keys, disclosure logs and workspaces that any node has left in a folder, or beside a file.</summary>
    private void HideSecretsIn(string path)
    {
        string real = Links.RealPath(path);
        bool isFolder = Directory.Exists(real);
        string folder = isFolder ? real : Path.GetDirectoryName(real)!;

        // Links are skipped, because the code can follow one only to what the sandbox shows anyway.
        var options = new EnumerationOptions { RecurseSubdirectories = isFolder, AttributesToSkip = FileAttributes.ReparsePoint };
        var entries = Directory.Exists(folder) ? Directory.EnumerateFileSystemEntries(folder, "*", options) : [];
        foreach (string entry in entries.Where(entry => entry != real))
        {
            if (Path.GetExtension(entry) is ".book" or ".key" or ".sock" or ".requests")
            {
                _hidden.Add(entry);
            }
            else if (WorkspaceFolder.IsRecord(entry) && Path.GetDirectoryName(entry) is { } workspace && workspace != folder)
            {
                _hidden.Add(workspace);
            }
        }

        string[] hiddenInside = [.. _hidden.Where(hidden => IsInside(hidden, real) && Path.Exists(hidden)).Order(StringComparer.Ordinal)];
        if (hiddenInside is not [])
        {
            string names = string.Join(", ", hiddenInside.Take(NamesShown).Select(hidden => Path.GetRelativePath(real, hidden)));
            DiagnosticSink.Report(
                NodeCodes.CodeFilesHidden.Of(path, $"The sandbox hides {hiddenInside.Length} of the entries in {path}: {names}")
            );
        }
    }

    /// <summary>The companions of a hidden file, such as a log's questions or an editor's backup, begin with its name.</summary>
    private bool IsHidden(string path) =>
        _hidden.Contains(path.TrimEnd('~'))
        || _hidden.Any(hidden => Path.HasExtension(hidden) && path.StartsWith($"{hidden}.", StringComparison.Ordinal));
}
