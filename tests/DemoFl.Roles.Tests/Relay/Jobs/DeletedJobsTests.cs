using DemoFl.Relay.Backups;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class DeletedJobsTests : FolderTests
{
    private static readonly JobTrace Trace = new(
        HasModel: true,
        "heart",
        ["01"],
        IsExactFit: true,
        KMin: 3,
        IsRestricted: true,
        ["ada", "bob"]
    );

    [Fact]
    public void Trace_AfterABackupAndARestore_IsStillThere()
    {
        var store = JobStore.Open(Folder["service"]);
        store.Reserve(1);
        store.Deleted.Add(1, Trace);

        ServiceBackup.Create(Folder["service"], Folder["backup"]);
        ServiceBackup.Verify(Folder["backup"]);
        ServiceBackup.Restore(Folder["backup"], Folder["restored"]);

        Assert.Equivalent(Trace, JobStore.Open(Folder["restored"]).Deleted.Traces[1], strict: true);
    }

    [Fact]
    public void Open_ChangedTrace_IsReportedAndNotUsed()
    {
        JobStore.Open(Folder.Path).Deleted.Add(1, Trace);
        string path = Folder["jobs", "0001.sites"];
        File.WriteAllText(path, File.ReadAllText(path).Replace("bob", "rob", StringComparison.Ordinal));

        var deleted = JobStore.Open(Folder.Path).Deleted;

        Assert.Empty(deleted.Traces);
        Assert.Equal([path], deleted.Damaged);
    }
}
