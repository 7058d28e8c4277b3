namespace DemoFl.Tests;

/// <summary>Gives each test a temporary folder.</summary>
public abstract class FolderTests(bool isInMemory = false) : IDisposable
{
    private protected TemporaryFolder Folder { get; } = isInMemory ? TemporaryFolder.InMemory() : new TemporaryFolder();

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
