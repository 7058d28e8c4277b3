namespace DemoFl.Sdk;

/// <summary>The folder that the caller has named, or else a private temporary one that disposal deletes.</summary>
internal sealed class WorkFolder(string? named) : IDisposable
{
    public string Path { get; } = OptionValues.FullPath(named) ?? Directory.CreateTempSubdirectory("demofl.sdk-").FullName;

    public void Dispose()
    {
        if (named is null)
        {
            Directory.Delete(Path, recursive: true);
        }
    }
}
