using System.Net;

namespace DemoFl.Cli.Tests.Telemetry;

/// <summary>A node or an institution shows its metrics on a port of its own, a node answers its probes there, and nothing else is there.</summary>
[Slow]
public sealed class MetricsPortTests : FolderTests
{
    [Fact]
    public async Task Node_WithAMetricsPort_ShowsThemThereAlone()
    {
        using var server = Demofl.StartProcess("server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]);
        string address = (await server.EventAsync("listening")).Text("address");
        using var node = Demofl.StartProcess(
            "node --json --metrics-port 127.0.0.1:0", ["--server", address, "--data", Small.Data, "--keys", Folder["keys"]]);
        await AssertShownAsync(node);
    }

    [Fact]
    public async Task Node_Probed_IsReadyWhileItIsAtAServer()
    {
        using var server = Demofl.StartProcess("server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]);
        string address = (await server.EventAsync("listening")).Text("address");
        using var node = Demofl.StartProcess(
            "node --json --name lab --count 2 --metrics-port 0", ["--server", address, "--data", Small.Data, "--parts", "2", "--keys", Folder["keys"]]);
        var metrics = new Uri((await node.EventAsync("metrics")).Text("address"));
        Assert.Equal("ready\n", await AnswerAsync(metrics, HttpStatusCode.OK));

        server.Signal("KILL");
        Assert.Matches($@"^lab-[12] is not connected to {address}(: .+| any more)\.\n$", await AnswerAsync(metrics, HttpStatusCode.ServiceUnavailable));
        using var client = new HttpClient();
        Assert.Equal("ok\n", await client.GetStringAsync(new Uri(metrics, "/healthz")));
    }

    [Fact]
    public async Task Institution_WithAMetricsPort_ShowsThemThereAlone()
    {
        var peers = new List<string>();
        foreach (string name in new[] { "a", "b", "c" })
        {
            await KeysCommand.Create().RunAsync("node", "--name", name, "--out", Folder["keys"]);
            peers.Add($"{Folder["keys", $"{name}.pub"]}=https://{name}.example:7070");
        }

        await KeysCommand.Create().RunAsync(["peers", "--run", "spring", "--out", Folder["peers.yaml"], .. peers]);
        using var institution = Demofl.StartProcess(
            "institution --json --name a --listen 127.0.0.1 --port 0 --metrics-port 0 --set model=softmax",
            ["--peers", Folder["peers.yaml"], "--keys", Folder["keys"], "--folder", Folder["run"], "--data", Small.Data, "--set", $"data={Small.Data}"]);
        await AssertShownAsync(institution);
    }

    /// <summary>What a node says to the question whether it is ready, once that has this status.</summary>
    internal static async Task<string> AnswerAsync(Uri metrics, HttpStatusCode status)
    {
        using var client = new HttpClient { BaseAddress = metrics };
        using var patience = new CancellationTokenSource(Started.Patience);
        while (true)
        {
            using var answer = await client.GetAsync("/readyz", patience.Token);
            if (answer.StatusCode == status)
            {
                return await answer.Content.ReadAsStringAsync(patience.Token);
            }
        }
    }

    private static async Task AssertShownAsync(Started process)
    {
        var metrics = new Uri((await process.EventAsync("metrics")).Text("address"));
        Assert.Equal((true, "/metrics"), (metrics.IsLoopback, metrics.AbsolutePath));

        using var client = new HttpClient();
        using var answer = await client.GetAsync(metrics);
        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", answer.Content.Headers.ContentType!.ToString());
        Assert.Contains("\ndotnet_process_memory_working_set_bytes ", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await client.GetAsync(new Uri(metrics, "/"))).StatusCode);
    }
}
