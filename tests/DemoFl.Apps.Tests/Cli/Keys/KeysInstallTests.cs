namespace DemoFl.Cli.Tests.Keys;

/// <summary>Installing keys that a platform mounts group-readable and later renews.</summary>
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
[Slow]
public sealed class KeysInstallTests : FolderTests
{
    [LinuxFact]
    public async Task Install_Watching_CopiesWhatIsRenewedAndOutlivesWhatIsMissing()
    {
        string key = Folder["mounted", "alice.key"];
        await MakeAsync("mounted");
        await MakeAsync("next");
        File.SetUnixFileMode(key, UnixFileMode.UserRead | UnixFileMode.GroupRead);
        using var install = Demofl.StartProcess("keys install --watch --name alice --from", Folder["mounted"], "--out", Folder["own"]);
        await install.LineAsync(l => l == "Copied alice.key; watching for newer ones.");

        File.Delete(key);
        await install.ErrorLineAsync(l => l.StartsWith("There is no alice.key in ", StringComparison.Ordinal));
        File.Move(Folder["next", "alice.key"], key);
        await install.LineAsync(l => l == "Renewed alice.key.");
        Assert.Equal(File.ReadAllBytes(key), File.ReadAllBytes(Folder["own", "alice.key"]));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder["own", "alice.key"]));

        install.Signal("TERM");
        Assert.Equal(ExitCode.Interrupted, (await install.EndAsync()).ExitCode);
    }

    private async Task MakeAsync(string folder) => await KeysCommand.Create().RunAsync("node", "--name", "alice", "--out", Folder[folder]);
}
