using System.Runtime.Versioning;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Hosting;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateFolderTests : FolderTests
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Open = Private | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    [UnixFact]
    public async Task Server_NewEmptyOrRestoredFolder_IsPrivate()
    {
        Directory.CreateDirectory(Folder["empty"], Open);
        await using var server = await TestServer.StartAsync(Folder["empty"]);
        RunBackup.Create(Folder["empty"], Folder["backup"]);
        RunBackup.Restore(Folder["backup"], Folder["restored"]);
        Directory.CreateDirectory(Path.Combine(Directory.CreateDirectory(Folder["volume"], Open).FullName, "lost+found"));
        RunBackup.Restore(Folder["backup"], Folder["volume"]);
        JobStore.Open(Folder["service"]);

        Assert.All(["empty", "restored", "volume", "service"], name => Assert.Equal(Private, File.GetUnixFileMode(Folder[name])));
    }

    [UnixFact]
    public void Service_FolderOfAnEarlierRelease_KeepsItsModeAndRestrictsTheJobs()
    {
        Directory.CreateDirectory(Folder["service", "jobs"]);
        Array.ForEach([Folder["service"], Folder["service", "jobs"]], path => File.SetUnixFileMode(path, Open));

        JobStore.Open(Folder["service"]);

        Assert.Equal((Open, Private), (File.GetUnixFileMode(Folder["service"]), File.GetUnixFileMode(Folder["service", "jobs"])));
    }
}
