using DemoFl.Storage;

namespace DemoFl.Coordinator.Storage;

/// <summary>A job key that names a file, of which the run folder keeps a copy.</summary>
/// <param name="Key">The job key.</param>
/// <param name="Name">The copy's path in the run folder.</param>
/// <param name="Absent">The key's value in a job without the file.</param>
internal sealed record JobInput(string Key, string Name, string Absent)
{
    public static readonly JobInput Schema = new("schema", "inputs/schema.json", "none");
    public static readonly JobInput Project = new("project", "inputs/project.json", "none");
    public static readonly JobInput Code = new("code", "inputs/code.txt", "none");
    public static readonly JobInput Start = new("start", "inputs/start.safetensors", "random");
    public static readonly JobInput Fitted = new("fitted", "inputs/fitted.model", "none");
    public static readonly IReadOnlyList<JobInput> Models =
    [
        .. Enumerable.Range(0, 8).Select(item => new JobInput("models", $"inputs/model-{item + 1}.safetensors", "none") { Item = item }),
    ];
    public static readonly IReadOnlyList<JobInput> All = [Schema, Start, Fitted, Code, Project, .. Models];

    /// <summary>The file's position, if the key is a list of <see cref="NamedFile"/>; otherwise null.</summary>
    public int? Item { get; private init; }

    /// <summary>The inputs of a job, with their paths as the settings have them.</summary>
    public static IEnumerable<(JobInput Input, string Path)> NamedBy(IReadOnlyDictionary<string, string> settings)
    {
        foreach (var input in All)
        {
            string text = settings.GetValueOrDefault(input.Key, input.Absent);
            string? path = input.Item is { } item ? NamedFile.ListIn(text).ElementAtOrDefault(item)?.Path : text;
            if (text != input.Absent && path is not null)
            {
                yield return (input, path);
            }
        }
    }

    /// <summary>The path of the folder's copy, or null if it has none.</summary>
    public string? CopyIn(string folder) => Path.Combine(folder, Name) is var path && File.Exists(path) ? path : null;

    /// <summary>The content of the copy. A folder of code is packed.</summary>
    public Stream Open(string original) =>
        this == Code ? new MemoryStream(CodeArchive.Load(original).Bytes.ToArray()) : JobFolder.OpenRead(original);

    /// <summary>The name, size and hash that a copy would have.</summary>
    public V1.JobFileInfo Describe(string original)
    {
        using var content = Open(original);
        return JobFolder.Describe(content, Name);
    }

    /// <summary>Copies a file into the folder, durably. Devices and pipes are skipped, since they may never end.</summary>
    public void Keep(string original, string folder)
    {
        var file = new FileInfo(original);
        bool isFile = file.Exists && (file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo { Exists: true, Length: > 0 };
        if (!isFile && this != Code)
        {
            return;
        }

        string path = Path.Combine(folder, Name);
        using var source = Open(original);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        DurableFile.Write(path, source.CopyTo);
        DurableFile.SyncDirectory(folder);
    }
}

/// <summary>An item of a key that lists files as NAME=FILE or FILE, separated by commas.</summary>
internal sealed record NamedFile(string Name, string Path)
{
    public static NamedFile[] ListIn(string text) => Array.ConvertAll(text.Split(',', StringSplitOptions.TrimEntries), Parse);

    private static NamedFile Parse(string item)
    {
        // After a slash, an equals sign is part of a path.
        if (item.Split('=', 2) is [var name, var path] && !name.AsSpan().ContainsAny('/', '\\'))
        {
            return new NamedFile(name, path);
        }

        string stem = System.IO.Path.GetFileNameWithoutExtension(item.Replace('\\', '/'));
        return new NamedFile(stem, item);
    }
}
