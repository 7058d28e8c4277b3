namespace DemoFl.Cli.Tests.Processes;

/// <summary>A server is killed and its run folder put back from an older copy by hand, as no one should; its nodes live on.</summary>
[Long]
public sealed class OlderCopyTests : FolderTests
{
    private static string[] Job => Small.Job("rounds=6", "epochs=1000");

    [LinuxFact]
    public async Task Server_ResumedOnAnOlderCopy_GoesOnAsAnotherRunFromWhatTheCopyHas()
    {
        Started[] nodes = [];
        try
        {
            string address;
            using (var server = Serve($"--port {ReservedPorts.ForRestarts()}"))
            {
                address = (await server.EventAsync("listening")).Text("address");
                nodes = [.. Enumerable.Range(0, 3).Select(i => Small.ThirdProcess(Folder, address, i))];
                await server.EventAsync("roundStarted", e => e.Number("round") == 2);
                await KillAsync(server, nodes);
            }

            TemporaryFolder.Copy(Folder["run"], Folder["copy"]);
            string resume = $"--resume --port {new Uri(address).Port}";
            string run;
            using (var server = Serve(resume))
            {
                run = (await server.EventAsync("listening")).Text("run");
                Array.ForEach(nodes, n => n.Signal("CONT"));
                await server.EventAsync("roundStarted");
                await KillAsync(server, nodes);
            }

            Directory.Delete(Folder["run"], recursive: true);
            Directory.Move(Folder["copy"], Folder["run"]);
            using var renewed = Serve(resume);
            await renewed.EventAsync("listening");
            Array.ForEach(nodes, n => n.Signal("CONT"));
            Assert.Contains("is stale", (await renewed.EventAsync("renewed")).Text("reason"), StringComparison.Ordinal);
            var listening = await renewed.EventAsync("listening", l => l.Text("run") != run);
            Assert.Equal(address, listening.Text("address"));
            Assert.True((bool)(await renewed.EventAsync("finished"))["succeeded"]!);
            Assert.Equal(ExitCode.Success, (await renewed.EndAsync()).ExitCode);
            foreach (var node in nodes)
            {
                Assert.Equal(ExitCode.Success, (await node.EndAsync()).ExitCode);
            }
        }
        finally
        {
            Array.ForEach(nodes, n => n.Dispose());
        }
    }

    /// <summary>The nodes stand still meanwhile, so that the run does not come to its end.</summary>
    private static async Task KillAsync(Started server, Started[] nodes)
    {
        Array.ForEach(nodes, n => n.Signal("STOP"));
        server.Signal("KILL");
        await server.EndAsync();
    }

    private Started Serve(string options) => Demofl.StartProcess($"server --json {options}", ["--folder", Folder["run"], .. Job]);
}
