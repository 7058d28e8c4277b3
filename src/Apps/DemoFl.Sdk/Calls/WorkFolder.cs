namespace DemoFl.Sdk;

/// <summary>The folder that the caller has named, or else a private temporary one that disposal deletes.</summary>
internal sealed class WorkFolder(string? folder) : IDisposable
{
    public string Path { get; } = OptionValues.FullPath(folder) ?? Directory.CreateTempSubdirectory("demofl.sdk-").FullName;

    public void Dispose()
    {
        if (folder is null)
        {
            Directory.Delete(Path, recursive: true);
        }
    }
}
