using DemoFl.Cli.Commands.Job;

namespace DemoFl.Cli.Tests;

[Slow]
public sealed class WaitForServerTests : FolderTests
{
    [Fact]
    public async Task JobList_BeforeTheServerAndItsTokenExist_WaitsForBoth()
    {
        int port = ReservedPorts.ForRestarts();
        string[] wait = ["--server", $"http://127.0.0.1:{port}", "--wait-for-server", "10m"];
        var listing = JobCommand.Create().RunAsync(["list", .. wait, "--token-file", Folder["token"]]);
        var status = StatusCommand.Create().RunAsync(wait);

        using var server = Demofl.Start($"server --service --port {port} --folder", Folder["hub"], "--admin-token-file", Folder["token"]);

        Assert.StartsWith("There are no jobs yet", (await listing.WaitAsync(Started.Patience)).Output, StringComparison.Ordinal);
        Assert.StartsWith("phase", (await status.WaitAsync(Started.Patience)).Output, StringComparison.Ordinal);

        // Waiting does not cure a refusal.
        File.WriteAllText(Folder["token"], new string('x', 64));
        var refused = JobCommand.Create().RefusesAsync(["list", .. wait, "--token-file", Folder["token"]], ExitCode.Refused);
        await refused.WaitAsync(Started.Patience);
    }

    [Fact]
    public async Task Status_ServerNeverStarts_IsUnreachableAfterTheWait()
    {
        using var ports = new ReservedPorts(1);
        string[] line = ["--server", $"http://127.0.0.1:{ports[0]}", "--wait-for-server", "100ms"];
        await StatusCommand.Create().RefusesAsync(line, ExitCode.Unreachable, "does not answer").WaitAsync(Started.Patience);
    }
}
