using DemoFl.Hosting.Telemetry;

namespace DemoFl.Cli.Tests.Telemetry;

/// <summary>A server and its nodes export to a receiver by OpenTelemetry's own variables: what a team that has a Collector gets.</summary>
[Slow]
public sealed class OtlpTests : FolderTests
{
    private static readonly string[] AtTheCoordinator = ["closing", "commit", "release", "upload"];

    [UnixFact]
    public async Task Market_Terminated_HasExportedRuntimeMetrics()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        using var market = Demofl.StartProcess(receiver.Environment("grpc"), "market serve --json --port 0", "--folder", Folder["market"]);
        await market.EventAsync("listening");
        market.Signal("TERM");
        await market.EndAsync().SucceededAsync();
        Assert.Contains(receiver.Received, m => m.AsSpan().IndexOf("demofl-market"u8) >= 0 && m.AsSpan().IndexOf("dotnet.gc"u8) >= 0);
    }

    [UnixFact]
    public async Task ClusterServer_WithVariablesForOneSignal_ExportsThereUnderItsName()
    {
        await using var general = await OtlpReceiver.StartAsync();
        await using var own = await OtlpReceiver.StartAsync();
        var environment = general.Environment("grpc");
        environment["OTEL_EXPORTER_OTLP_METRICS_ENDPOINT"] = own.Environment("http/protobuf")["OTEL_EXPORTER_OTLP_ENDPOINT"];
        environment["OTEL_EXPORTER_OTLP_METRICS_PROTOCOL"] = "http/protobuf";
        using var ports = new ReservedPorts(3);
        var peers = new List<string>();
        for (int i = 0; i < 3; i++)
        {
            await KeysCommand.Create().RunAsync("node", "--name", $"hub-{i}", "--out", Folder["keys"]);
            peers.Add($"{Folder["keys", $"hub-{i}.pub"]}=https://127.0.0.1:{ports[i]}");
        }

        await KeysCommand.Create().RunAsync(["peers", "--run", "spring", "--out", Folder["peers.yaml"], .. peers]);
        string[] files = ["--cluster", Folder["peers.yaml"], "--key", Folder["keys", "hub-0.key"], "--folder", Folder["run"]];
        using var server = Demofl.StartProcess(environment, "server --service --json --port 0 --cluster-port 0", files);
        await server.EventAsync("listening");
        server.Signal("TERM");
        await server.EndAsync().SucceededAsync();

        // The attribute's key, the protobuf framing of a string of five bytes, and its value.
        Assert.Contains(own.Received, m => m.AsSpan().IndexOf("service.instance.id\u0012\u0007\n\u0005hub-0"u8) >= 0);
        Assert.Empty(general.Received);
    }

    [Theory]
    [InlineData("grpc")]
    [InlineData("http/protobuf")]
    public async Task Run_Exported_IsOneWholeTraceForEachRound(string protocol)
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        var environment = receiver.Environment(protocol);
        string[] job = Small.Job("rounds=2", "on-party-lost=continue");
        using var server = Demofl.StartProcess(environment, "server --json --port 0", ["--folder", Folder["run"], .. job]);
        string address = (await server.EventAsync("listening")).Text("address");

        // One node has only the variables of each signal.
        string http = receiver.Environment("http/protobuf")["OTEL_EXPORTER_OTLP_ENDPOINT"];
        var bySignal = new Dictionary<string, string>();
        foreach (string signal in new[] { "metrics", "traces" })
        {
            string prefix = $"OTEL_EXPORTER_OTLP_{signal.ToUpperInvariant()}";
            bySignal[$"{prefix}_ENDPOINT"] = $"{http}/own-{signal}";
            bySignal[$"{prefix}_PROTOCOL"] = "http/protobuf";
            bySignal[$"{prefix}_HEADERS"] = $"x-signal={signal}";
        }

        var nodes = new[] { "alice", "bob", "carol" }.Select(name => Demofl.StartProcess(
            name == "carol" ? bySignal : environment,
            "node --json --allow-continue",
            ["--server", address, "--name", name, "--data", Small.Data, "--keys", Folder["keys"]])).ToArray();
        try
        {
            foreach (var process in nodes.Append(server))
            {
                await process.EndAsync().SucceededAsync();
            }
        }
        finally
        {
            Array.ForEach(nodes, n => n.Dispose());
        }

        Assert.Equal(
            [("/own-metrics", "metrics"), ("/own-traces", "traces")], receiver.Requests.Where(r => r.Signal != "").Distinct().Order());
        var traces = receiver.Spans.GroupBy(s => s.Trace).OrderBy(trace => trace.Min(s => s.Began)).ToArray();

        // Round 0 trains and calibrates. Round 1 sends that update. From then on the parties are known, so each key ends its upload.
        Assert.Equal(3, traces.Length);
        AssertWhole([.. traces[0]], "calibrated", ["fetch", "mask", "send", "sum", "train"]);
        AssertWhole([.. traces[1]], "committed", ["mask", "send"]);
        AssertWhole([.. traces[2]], "committed", ["fetch", "mask", "send", "train"]);
        Assert.Contains(receiver.Received, m => m.AsSpan().IndexOf("demofl.round.duration"u8) >= 0);
        Assert.Contains(receiver.Received, m => m.AsSpan().IndexOf("demofl.node.step.duration"u8) >= 0);
    }

    [Theory]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=x OTEL_METRICS_EXPORTER=none", false, true)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=x OTEL_METRICS_EXPORTER= OTEL_TRACES_EXPORTER=None", true, false)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=x OTEL_METRICS_EXPORTER=prometheus OTEL_TRACES_EXPORTER=console,OTLP", false, true)]
    [InlineData("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT=x OTEL_TRACES_EXPORTER=otlp", true, false)]
    public void Exports_ByTheStandardVariables_SelectsSignals(string variables, bool metrics, bool traces)
    {
        var set = variables.Split(' ').Select(v => v.Split('=')).ToDictionary(v => v[0], v => v[1]);
        Assert.Equal(metrics, OtlpExport.Exports("METRICS", name => set.GetValueOrDefault(name)));
        Assert.Equal(traces, OtlpExport.Exports("TRACES", name => set.GetValueOrDefault(name)));
    }

    private static void AssertWhole(OtlpSpan[] trace, string outcome, string[] steps)
    {
        var root = Assert.Single(trace, s => s.Parent.Length == 0);
        Assert.Equal(("demofl-server", "round", outcome), (root.Service, root.Name, root.Tags["demofl.outcome"]));
        var beneath = trace.Where(s => s.Parent == root.Id).ToLookup(s => s.Service);
        string[] phases = [.. AtTheCoordinator.Where(phase => phase != "release" || steps.Contains("sum"))];
        Assert.Equal(phases, beneath["demofl-server"].Select(s => s.Name).Order(StringComparer.Ordinal));
        Assert.Equal(["alice", "bob", "carol"], beneath["demofl-node"].Select(s => s.Tags["demofl.node.name"]).Order(StringComparer.Ordinal));

        // All three lead.
        foreach (var node in beneath["demofl-node"])
        {
            Assert.Equal(steps, trace.Where(s => s.Parent == node.Id).Select(s => s.Name).Order(StringComparer.Ordinal));
        }

        Assert.Equal(1 + phases.Length + (3 * (1 + steps.Length)), trace.Length);
        Assert.All(trace, s => Assert.InRange(s.Began, root.Began, s.Ended));
    }
}
