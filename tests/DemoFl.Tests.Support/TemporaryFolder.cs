namespace DemoFl.Tests;

/// <summary>A test folder under the system's temporary folder or a given one; deleted on disposal.</summary>
internal sealed class TemporaryFolder(string? place = null) : IDisposable
{
    public string Path { get; } =
        place is null
            ? Directory.CreateTempSubdirectory("demofl-").FullName
            : Directory.CreateDirectory(System.IO.Path.Combine(place, $"demofl-{Guid.NewGuid():N}")).FullName;

    public string this[params string[] names] => System.IO.Path.Combine([Path, .. names]);

    /// <summary>All files in it, relative and in order.</summary>
    public string[] Files =>
        [
            .. Directory
                .EnumerateFiles(Path, "*", SearchOption.AllDirectories)
                .Select(file => System.IO.Path.GetRelativePath(Path, file))
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>A folder in RAM if available, for tests that would otherwise wait for thousands of fsyncs.</summary>
    public static TemporaryFolder InMemory() => new(Directory.Exists("/dev/shm") ? "/dev/shm" : null);

    public string File(string name) => this[name];

    public string Write(string name, string content) => Write(name, System.Text.Encoding.UTF8.GetBytes(content));

    public string Write(string name, byte[] content)
    {
        System.IO.File.WriteAllBytes(this[name], content);
        return this[name];
    }

    /// <summary>Copies all files of a folder into another.</summary>
    public static void Copy(string from, string to)
    {
        foreach (string file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            string target = System.IO.Path.Combine(to, System.IO.Path.GetRelativePath(from, file));
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(target)!);
            System.IO.File.Copy(file, target);
        }
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
