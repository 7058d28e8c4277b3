namespace DemoFl.Storage.Tests;

public sealed class DurableFileTests : FolderTests
{
    private string File => Folder["file"];

    [Fact]
    public void Write_AFileThatIsThere_ReplacesIt()
    {
        DurableFile.Write(File, stream => stream.Write("the old one"u8));
        DurableFile.Write(File, stream => stream.Write("the new"u8));

        Assert.Equal("the new", OnlyFile());
    }

    [Fact]
    public void Write_FailsHalfway_LeavesTheOldFileAlone()
    {
        DurableFile.Write(File, stream => stream.Write("the old one"u8));

        Assert.Throws<InvalidDataException>(() => DurableFile.Write(File, stream =>
            {
                stream.Write("the n"u8);
                throw new InvalidDataException();
            }));

        Assert.Equal("the old one", OnlyFile());
    }

    [Fact]
    public void WriteNew_AFileThatIsThere_IsRefused()
    {
        DurableFile.WriteNew(File, stream => stream.Write("first"u8));

        Assert.Throws<IOException>(() => DurableFile.WriteNew(File, stream => stream.Write("second"u8)));

        Assert.Equal("first", OnlyFile());
    }

    [Fact]
    public void WriteShared_ManyMakeOneFile_OneOfThemDoes()
    {
        var made = new System.Collections.Concurrent.ConcurrentBag<int>();
        Parallel.For(0, 64, i =>
        {
            try
            {
                DurableFile.WriteShared(File, stream => stream.Write(BitConverter.GetBytes(i)), overwrite: false);
                made.Add(i);
            }
            catch (IOException)
            {
                // Another writer won the race.
            }
        });

        Assert.Equal(Assert.Single(made), BitConverter.ToInt32(System.IO.File.ReadAllBytes(Folder[Assert.Single(Folder.Files)])));
    }

    /// <summary>Also where a crash has left a temporary file that others may read.</summary>
    [UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void Write_WithAMode_IsNeverReadableForOthers()
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        System.IO.File.WriteAllText(File + ".tmp", "left");

        DurableFile.Write(File, _ => Assert.Equal(Private, System.IO.File.GetUnixFileMode(File + ".tmp")), Private);

        Assert.Equal(Private, System.IO.File.GetUnixFileMode(File));
    }

    /// <summary>The contents of the folder's only file.</summary>
    private string OnlyFile() => System.IO.File.ReadAllText(Folder[Assert.Single(Folder.Files)]);
}
