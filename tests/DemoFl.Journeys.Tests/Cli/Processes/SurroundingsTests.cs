using DemoFl.Cli.Tests.Errors;
using DemoFl.Jobs.Errors;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>Commands are unaffected by foreign files and settings in their working directory and environment.</summary>
[Slow]
public sealed class SurroundingsTests : FolderTests
{
    /// <summary>Another program's settings name a port that is taken: a server that followed them would not start.</summary>
    [UnixFact]
    public async Task Server_BesideAnotherProgramsSettings_FollowsItsOwnAlone()
    {
        using var taken = new TakenPort();
        string shop = $"http://127.0.0.1:{taken.Number}";
        Folder.Write("appsettings.json", $$"""{ "Kestrel": { "Endpoints": { "Shop": { "Url": "{{shop}}" } } } }""");
        var environment = new Dictionary<string, string>
        {
            ["Kestrel__Endpoints__Till__Url"] = shop,
            ["ASPNETCORE_URLS"] = shop,
            ["ASPNETCORE_CONTENTROOT"] = "/nowhere",
        };
        using var server = In(
            "cd \"$1\"",
            environment,
            ["server", "--json", "--port", "0", "--http-port", "0", "--folder", Folder["run"], .. Small.Job()]
        );
        var listening = await server.EventAsync("listening");
        using var pages = new HttpClient();
        Assert.Equal("ok", (await pages.GetStringAsync(new Uri(new Uri(listening.Text("pages")), "healthz"))).Trim());
    }

    [UnixFact]
    public async Task Command_StartedInAFolderThatIsGone_NeedsItForRelativePathsAlone()
    {
        using (var version = InGoneFolder("--version"))
        {
            Assert.Equal(ExitCode.Success, (await version.EndAsync()).ExitCode);
        }

        using (var run = InGoneFolder(["run", "--folder", Folder["run"], .. Small.Job("rounds=1")]))
        {
            var (exitCode, output, error) = await run.EndAsync();
            Assert.True(exitCode == ExitCode.Success, error + output);
        }

        foreach (string[] line in new[] { ["doctor"], ["run"], ["run", "job.yaml", "--folder", Folder["other"]], Bad.NodeLine(Folder) })
        {
            using var command = InGoneFolder(line);
            var (exitCode, _, error) = await command.EndAsync();
            ErrorTable.AssertSays(StartFolder.Gone, exitCode, error);
        }
    }

    private Started InGoneFolder(params string[] line)
    {
        Directory.CreateDirectory(Folder["gone"]);
        return In("cd \"$1/gone\" && rmdir \"$1/gone\"", [], line);
    }

    /// <summary>Starts the program from a shell after a setup command, whose first argument is this test's folder.</summary>
    private Started In(string place, Dictionary<string, string> environment, string[] line) =>
        Demofl.StartProgram(
            "/bin/sh",
            ["-c", $"{place}; shift; exec \"$0\" \"$@\"", Started.Host, Folder.Path, TestedProgram.Path, .. line],
            environment
        );
}
