using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Relay.Backups;

namespace DemoFl.Cli.Tests;

public sealed class BackupSeriesTests : FolderTests
{
    private const string Oldest = "demofl-20200101-000000-000.tar";
    private const string Future = "demofl-29990101-000000-000.tar";
    private const string Foreign = "demofl-2019.tar";

    [Theory]
    [InlineData("1", Foreign)]
    [InlineData("2", Foreign, Future)]
    public async Task Create_WithKeep_DeletesOnlyItsOldestBackups(string keep, params string[] kept)
    {
        string folder = Directory.CreateDirectory(Folder["backups"]).FullName;
        Array.ForEach([Oldest, Future, Foreign], name => Folder.Write($"backups/{name}", ""));
        string[] line = ["create", Folder["run"], folder, "--keep", keep];
        await Assert.ThrowsAnyAsync<Exception>(() => BackupCommand.Create().RunAsync(line));
        Assert.Equal(3, Directory.GetFiles(folder).Length);

        var job = JobFactory.Make(JobFile.Read(null, ["model=linear", $"data={Small.Data}"]));
        RunFolder.Create(Folder["run"], job, ModelSnapshot.StartOf(job), clip: 1).Dispose();
        string made = (await BackupCommand.Create().FactsAsync(line)).Text("file");

        RunBackup.Verify(made);
        Assert.Equal(kept, Directory.GetFiles(folder).Where(path => path != made).Select(path => Path.GetFileName(path)).Order());
    }
}
