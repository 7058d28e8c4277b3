using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Runs the guide's systemd and container installations as plain processes.</summary>
[Slow]
public sealed partial class InstalledTests : FolderTests
{
    [Long]
    [LinuxFact]
    public async Task Units_InstalledAsTheGuideSays_ServeUntilTheyAreStopped()
    {
        var guide = new Guide(Folder);
        string root = Folder["root"];
        foreach (
            string place in new[]
            {
                "usr/local/bin",
                "usr/lib/sysusers.d",
                "etc/systemd/system",
                "etc/demofl",
                "var/lib/demofl",
                "var/lib/demofl-node",
            }
        )
        {
            Directory.CreateDirectory(Path.Combine(root, place));
        }

        Directory.CreateDirectory(Folder["release", "linux-x64"]);
        File.Copy(Path.Combine(Guide.StandIns, "demofl"), Folder["release", "linux-x64", "demofl"]);
        await guide.TypeAsync(Place().Replace(Guide.Block("deploy/systemd/*.service"), $" {root}/"));
        Assert.Equal(
            ["systemd-time-wait-sync.service", "demofl-server.service", "demofl-node@alice.service"],
            File.ReadAllLines(guide.Units)
        );

        string own = Path.Combine(root, "etc", "demofl");
        await KeysCommand.Create().RunAsync("ca", "--name", "spring", "--out", Folder["ca"]);
        await KeysCommand.Create().RunAsync("server", "--host", "localhost", "--ca", Folder["ca"], "--out", own);
        await KeysCommand
            .Create()
            .RunAsync("node", "--name", "alice", "--ca", Folder["ca"], "--out", Path.Combine(root, "var", "lib", "demofl-node"));
        File.Copy(Folder["ca", "ca.crt"], Path.Combine(own, "ca.crt"));
        File.WriteAllText(Path.Combine(own, "server.env"), "DEMOFL_OPTIONS=--port=0 --http-port=0 --json\n");
        using var server = new UnitFile(root, "demofl-server.service").Start(guide.Environment);
        var address = new Uri((await server.EventAsync("listening")).Text("address"));

        File.WriteAllText(
            Path.Combine(own, "node-alice.env"),
            $"DEMOFL_SERVER=https://localhost:{address.Port}\nDEMOFL_DATA={Small.Data}\nDEMOFL_OPTIONS=--metrics-port=0 --json\n"
        );
        using var node = new UnitFile(root, "demofl-node@alice.service").Start(guide.Environment);

        // Ready even without a job: an idle node must not block a drain.
        await Telemetry.MetricsPortTests.AnswerAsync(new Uri((await node.EventAsync("metrics")).Text("address")), HttpStatusCode.OK);

        // systemd counts both as a success.
        server.Signal("TERM");
        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        Assert.DoesNotContain("--insecure", server.Text, StringComparison.Ordinal);
        node.Signal("TERM");
        Assert.Equal(ExitCode.Interrupted, (await node.EndAsync()).ExitCode);

        // The drop-in for upgrading in the middle of a run.
        await guide.TypeAsync(Place().Replace(Guide.Block("one-job.conf"), $" {root}/"));
        Assert.True(File.Exists(Path.Combine(root, "etc", "systemd", "system", "demofl-server.service.d", "one-job.conf")));
    }

    [Long]
    [Fact]
    public async Task Container_ItsServer_IsHealthy()
    {
        string file = File.ReadAllText(Path.Combine(Repository.Root, "deploy", "container", "Containerfile"));
        string[][] commands =
        [
            .. Command()
                .Matches(file[file.IndexOf("AS server", StringComparison.Ordinal)..])
                .Select(m => JsonSerializer.Deserialize<string[]>(m.Value)!),
        ];
        using var server = Demofl.StartProcess([
            .. commands[1].Select(w => Port().Replace(w.Replace("/var/lib/demofl", Folder.Path, StringComparison.Ordinal), "port=0")),
            "--json",
        ]);
        var address = new UriBuilder((await server.EventAsync("listening")).Text("address")) { Host = "127.0.0.1" }.Uri;
        Assert.Equal("health", commands[0][1]);
        await Demofl.RunAsync([.. commands[0][1..], "--server", address.ToString()]).SucceededAsync();
        await server.ErrorLineAsync(line => line.Contains("anyone who reaches it can join", StringComparison.Ordinal));
    }

    /// <summary>The locale stands in for a code page of Windows.</summary>
    [LinuxFact]
    public async Task Output_ToAPipeUnderAnotherEncoding_IsUtf8()
    {
        var latin = new Dictionary<string, string> { ["LC_ALL"] = "en_US.ISO-8859-1" };
        using var request = Demofl.StartProcess(latin, "kit request site north --folder", Folder["Łódź"]);
        Assert.Contains("Łódź", await request.EndAsync().SucceededAsync(), StringComparison.Ordinal);
    }

    /// <summary>Matches the root of a system path in a command.</summary>
    [GeneratedRegex(" /(?=usr/|etc/)")]
    private static partial Regex Place();

    [GeneratedRegex(@"(?<=CMD )\[.*\]")]
    private static partial Regex Command();

    [GeneratedRegex("port=[0-9]+")]
    private static partial Regex Port();
}
