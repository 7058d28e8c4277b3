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

    [Fact]
    public async Task Create_BeforeTheFirstJob_SucceedsUnlessThereAreEarlierBackups()
    {
        Directory.CreateDirectory(Folder["hub/jobs"]);
        string[] line = ["create", Folder["hub"], Folder["backups"], "--keep", "1"];
        Assert.Equal("""{"jobs":[]}""", (await BackupCommand.Create().FactsAsync(line)).ToJsonString());

        Directory.CreateDirectory(Folder["backups"]);
        Folder.Write($"backups/{Oldest}", "");
        await Assert.ThrowsAsync<CliException>(() => BackupCommand.Create().RunAsync(line));
        Assert.Equal([Folder["backups", Oldest]], Directory.GetFiles(Folder["backups"]));
    }

    [Fact]
    public async Task Create_AfterAllJobsWereDeleted_SavesTheirLastNumber()
    {
        var withoutRecord = Directory.CreateDirectory(Folder["hub/jobs/0003"]);
        Folder.Write("hub/jobs/last-number", "3\n");
        string[] line = ["create", Folder["hub"], Folder["backups"], "--keep", "1"];
        await Assert.ThrowsAsync<CliException>(() => BackupCommand.Create().RunAsync(line));

        withoutRecord.Delete();
        string made = (await BackupCommand.Create().FactsAsync(line)).Text("file");

        await BackupCommand.Create().FactsAsync("restore", made, Folder["again"]);
        Assert.Equal("3\n", File.ReadAllText(Folder["again/jobs/last-number"]));
    }
}
