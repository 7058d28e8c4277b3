namespace DemoFl.Cli.Tests.Processes;

[Slow]
public sealed class ServerTests : FolderTests
{
    [Fact]
    public async Task Server_PortOrFolderInUse_SaysSoInOneLine()
    {
        using var first = Demofl.Start("server --json --port 0", ["--folder", Folder["one"], .. Small.Job()]);
        var address = new Uri((await first.EventAsync("listening")).Text("address"));

        var port = await Demofl.RunAsync($"server --port {address.Port}", ["--folder", Folder["two"], .. Small.Job()]);
        Assert.Equal(ExitCode.NotNow, port.ExitCode);
        Assert.StartsWith($"Cannot listen on 127.0.0.1:{address.Port}", port.Error, StringComparison.Ordinal);
        Assert.Equal(1, port.Error.Count(c => c == '\n'));
        Assert.False(File.Exists(Folder["two", "journal"]));

        var folder = await Demofl.RunAsync("server --port 0 --resume", ["--folder", Folder["one"], .. Small.Job()]);
        Assert.Equal(ExitCode.NotNow, folder.ExitCode);
        Assert.Equal($"The run in {Folder["one"]} is in use by another server. Stop that one, or name another folder.\n", folder.Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Service_FolderInUse_IsRefusedUntilTheFirstHasEnded(bool isInCluster)
    {
        string[] folder = ["--folder", Folder["hub"]];
        string[] membership = isInCluster ? await MembershipAsync() : [];
        using (var first = Demofl.Start("server --service --json --port 0", folder))
        {
            await first.EventAsync("listening");

            var second = await Demofl.RunAsync("server --service --port 0", [.. folder, .. membership]);

            Assert.Equal(ExitCode.NotNow, second.ExitCode);
            Assert.Equal($"The jobs in {folder[1]} are in use by another server. Stop that one, or name another folder.\n", second.Error);
            Assert.True(File.Exists(Folder["hub", "service.lock"]));
        }

        using var next = Demofl.Start("server --service --json --port 0", folder);
        await next.EventAsync("listening");
    }

    [LinuxFact]
    public async Task Server_Terminated_StopsInOrderAndCanBeResumed()
    {
        using (var server = Demofl.StartProcess("server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]))
        {
            await server.EventAsync("listening");
            server.Signal("TERM");
            Assert.Equal(ExitCode.Interrupted, (await server.EndAsync()).ExitCode);
        }

        using var resumed = Demofl.Start("server --json --port 0 --resume", ["--folder", Folder["run"], .. Small.Job()]);
        await resumed.EventAsync("listening");
    }

    [Fact]
    public async Task Server_EndedByItsOperator_StopsLikeOneThatIsInterrupted()
    {
        using var server = Demofl.Start(
            "server --json --port 0 --http-port 0 --admin-token-file", [Folder["admin.token"], "--folder", Folder["run"], .. Small.Job()]);
        var end = new Uri(new Uri((await server.EventAsync("listening")).Text("pages")), "operate/end");
        using var operators = new HttpClient();
        operators.DefaultRequestHeaders.Authorization = new("Bearer", (await File.ReadAllTextAsync(Folder["admin.token"])).Trim());
        Assert.True((await operators.PostAsync(end, null)).IsSuccessStatusCode);
        Assert.Equal(ExitCode.Interrupted, (await server.EndAsync()).ExitCode);
    }

    [Fact]
    public async Task Server_ResumedAsAnotherJob_IsRefusedWithBoth()
    {
        using (var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]))
        {
            await server.EventAsync("listening");
        }

        var (exitCode, _, error) = await Demofl.RunAsync("server --port 0 --resume", ["--folder", Folder["run"], .. Small.Job("lr=0.7")]);
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.StartsWith($"lr is 0.7, and the run in {Folder["run"]} has 0.05;", error, StringComparison.Ordinal);
        Assert.Equal(1, error.Count(c => c == '\n'));
    }

    /// <summary>One process, one slot, whatever the number of its parties (promise P3).</summary>
    [Fact]
    public async Task Node_ThreePartiesInOneProcess_HoldAtMostOneSlot()
    {
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job("parties=5", "leaders=3")]);
        string address = (await server.EventAsync("listening")).Text("address");
        using var crowd = Small.Node(Folder, address, "crowd", "--count", "3", "--parts", "5");
        using var alice = Small.Node(Folder, address, "alice", "--parts", "5", "--index", "3");
        using var bob = Small.Node(Folder, address, "bob", "--parts", "5", "--index", "4");

        foreach (var node in new[] { crowd, alice, bob })
        {
            await node.EndAsync().SucceededAsync();
            Assert.Single(node.Events("slotTaken").Select(e => e.Text("node")).Distinct());
        }

        Assert.Equal(["crowd-1", "crowd-2", "crowd-3"], crowd.Events("roundJoined").Select(e => e.Text("node")).Distinct().Order(StringComparer.Ordinal));
        Assert.Equal(3, server.Events("round").Length);
        Assert.All(server.Events("round"), r => Assert.Equal(5, r.Number("intersection")));
        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
    }

    [Fact]
    public async Task Status_Waiting_SaysWhatForAndOffersPagesToo()
    {
        using var server = Demofl.Start("server --json --port 0 --http-port 0", ["--folder", Folder["run"], .. Small.Job()]);
        var listening = await server.EventAsync("listening");
        string output = await Demofl.RunAsync("status --json --server", listening.Text("address")).SucceededAsync();
        var status = JsonNode.Parse(output)!.AsObject();
        Assert.Equal(("Gathering", 0, 3), (status.Text("phase"), status.Number("roundsCommitted"), status.Number("roundsWanted")));
        Assert.Contains("not evaluated yet", (await Demofl.RunAsync("status --server", listening.Text("address"))).Output, StringComparison.Ordinal);

        using var client = new HttpClient();
        Assert.Equal("ok\n", await client.GetStringAsync(new Uri(new Uri(listening.Text("pages")), "healthz")));
    }

    /// <summary>Probes that run a program know 0 and 1.</summary>
    [Fact]
    public async Task Health_AServerAndNone_EndsWithZeroOrOne()
    {
        string address;
        using (var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]))
        {
            address = (await server.EventAsync("listening")).Text("address");
            Assert.Equal((ExitCode.Success, "yes", ""), await Demofl.RunAsync("health --server", address));
            Assert.Equal((ExitCode.Success, "yes", ""), await Demofl.RunAsync("health --service ready --server", address));
        }

        var (exitCode, _, error) = await Demofl.RunAsync("health --server", address);
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains("does not answer", error, StringComparison.Ordinal);
    }

    /// <summary>The options of the first of three servers.</summary>
    private async Task<string[]> MembershipAsync()
    {
        using var ports = new ReservedPorts(3);
        var peers = new List<string>();
        for (int i = 0; i < 3; i++)
        {
            await KeysCommand.Create().RunAsync("node", "--name", $"s{i}", "--out", Folder["keys"]);
            peers.Add($"{Folder["keys", $"s{i}.pub"]}=https://127.0.0.1:{ports[i]}");
        }

        await KeysCommand.Create().RunAsync(["peers", "--run", "spring", "--out", Folder["peers.yaml"], .. peers]);
        return ["--cluster", Folder["peers.yaml"], "--key", Folder["keys", "s0.key"], "--cluster-port", "0"];
    }
}
