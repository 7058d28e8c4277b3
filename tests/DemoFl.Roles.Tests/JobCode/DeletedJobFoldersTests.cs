using DemoFl.Diagnostics;

namespace DemoFl.JobCode.Tests;

public sealed class DeletedJobFoldersTests : FolderTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly List<string> _folders = [];

    private string[] Kept => [.. _folders.Where(Directory.Exists).Select(folder => Path.GetFileName(folder))];

    [Fact]
    public void Sweep_AWeekAfterAJobIsGone_RemovesOnlyItsFolder()
    {
        Array.ForEach([0u, 1u, 2u, 3u], job => Add(job, bytes: 1));
        DeletedJobFolders.Sweep(_folders, job => job != 1, Now);
        DeletedJobFolders.Claim(Folder["3"], 3);

        DeletedJobFolders.Sweep(_folders, job => job != 1, Now.AddDays(6.9));
        Assert.Equal(["0", "1", "2", "3"], Kept);
        DeletedJobFolders.Sweep(_folders, job => job != 1, Now.AddDays(7));
        Assert.Equal(["0", "1", "3"], Kept);
    }

    [Fact]
    public void Sweep_JobThatItsServerHasAgain_KeepsItsFolderAndTime()
    {
        Add(1, bytes: 1);
        var used = Directory.GetLastWriteTimeUtc(Folder["1"]);
        DeletedJobFolders.Sweep(_folders, _ => true, Now);

        DeletedJobFolders.Sweep(_folders, _ => false, Now.AddDays(8));
        DeletedJobFolders.Sweep(_folders, _ => true, Now.AddDays(9));

        Assert.Equal(["1"], Kept);
        Assert.Equal(used, Directory.GetLastWriteTimeUtc(Folder["1"]), TimeSpan.FromMilliseconds(1));
    }

    [UnixFact]
    public void Sweep_BeyondAGibibyte_RemovesAfterADayAndFollowsNoLink()
    {
        Add(1, bytes: 2L << 30);
        Add(2, bytes: 600 << 20);
        Add(3, bytes: 600 << 20);
        Add(4, bytes: 1);
        Directory.CreateSymbolicLink(Folder["3", "link"], Folder["1"]);
        Directory.CreateSymbolicLink(Folder["4", "link"], Folder["1"]);

        DeletedJobFolders.Sweep(_folders, job => job > 1, Now);
        DeletedJobFolders.Sweep(_folders, job => job > 1, Now.AddHours(23));
        Assert.Equal(["1", "2", "3", "4"], Kept);
        DeletedJobFolders.Sweep(_folders, job => job > 1, Now.AddDays(1));

        Assert.Equal(["1", "2", "4"], Kept);
        Assert.True(File.Exists(Folder["1", "state", "tensors"]));
    }

    [Fact]
    public void StateOf_ModelWhoseStateWasRemoved_WarnsUnlessTheJobHasItsOwn()
    {
        var store = new CodeStore(Folder.Path, "data");
        var deleted = new CodeJobFolder(store, "alice", default, "first");
        var next = new CodeJobFolder(store, "alice", default, "second");
        Directory.CreateDirectory(Path.Combine(deleted.FullName, "state", "tensors"));
        Assert.True(deleted.TryWrite("result", ["model"]));
        DeletedJobFolders.Claim(deleted.FullName, 1);
        DeletedJobFolders.Sweep([deleted.FullName], _ => true, Now);
        DeletedJobFolders.Sweep([deleted.FullName], _ => true, Now.AddDays(7));

        Assert.Contains("has been removed", Assert.Single(WarningsOf("model")).Text, StringComparison.Ordinal);
        Assert.Empty(WarningsOf("another"));
        Directory.CreateDirectory(Path.Combine(next.FullName, "state", "tensors"));
        Assert.Empty(WarningsOf("model"));

        List<Diagnostic> WarningsOf(string model)
        {
            var shown = new List<Diagnostic>();
            DiagnosticSink.Current = new DiagnosticSink(shown.Add);
            Assert.Null(next.StateOf(model));
            return shown;
        }
    }

    /// <summary>The file is sparse.</summary>
    private void Add(uint job, long bytes)
    {
        _folders.Add(Folder[$"{job}"]);
        Directory.CreateDirectory(Folder[$"{job}", "state"]);
        using var file = File.Create(Folder[$"{job}", "state", "tensors"]);
        file.SetLength(bytes);
        DeletedJobFolders.Claim(_folders[^1], job);
    }
}
