namespace DemoFl.Relay.Jobs;

/// <summary>A temporary folder on the jobs' file system, so that its files can be renamed into place. Disposal deletes it.</summary>
internal sealed class ScratchFolder(string parent) : IDisposable
{
    public string Path { get; } = Directory.CreateDirectory(System.IO.Path.Combine(parent, $"{Guid.NewGuid():N}")).FullName;

    /// <summary>Deletes a folder with its contents, if it exists.</summary>
    public static void Delete(string folder)
    {
        try
        {
            if (Directory.Exists(folder))
            {
                Directory.Delete(folder, recursive: true);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Leftovers cost only space, and are deleted at the next start.
        }
    }

    public void Dispose() => Delete(Path);
}
