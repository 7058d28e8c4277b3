namespace DemoFl.Cli.Tests.Telemetry;

/// <summary>What deploy/observability ships, with the program that it is for.</summary>
[Slow]
public sealed class PrometheusTests : FolderTests
{
    [PrometheusFact]
    public async Task Rules_Shipped_AreValidAndFireWhenTheyShould()
    {
        string place = Path.Combine(Repository.Root, "deploy", "observability");
        await ToolAsync("check", "config", Path.Combine(place, "prometheus.yml"));
        await ToolAsync("check", "rules", Path.Combine(place, "demofl.rules.yml"));
        await ToolAsync("test", "rules", Path.Combine(place, "demofl.rules.test.yml"));
    }

    /// <summary>With the configuration as it is shipped, but for the ports.</summary>
    [PrometheusFact]
    public async Task Prometheus_ScrapingAServerAndANode_AnswersQueries()
    {
        using var server = Demofl.StartProcess("server --json --port 0 --http-port 0", ["--folder", Folder["run"], .. Small.Job("rounds=100000")]);
        var listening = await server.EventAsync("listening");
        using var lab = Small.Node(Folder, listening.Text("address"), "lab", "--count", "2");
        using var alice = Small.Node(Folder, listening.Text("address"), "alice", "--metrics-port", "0");
        using var bob = Small.Node(Folder, listening.Text("address"), "bob");
        var metrics = new Uri((await alice.EventAsync("metrics")).Text("address"));
        using var prometheus = Demofl.StartProgram("/usr/bin/prometheus", [
            $"--config.file={Configuration(new Uri(listening.Text("pages")), metrics)}", $"--storage.tsdb.path={Folder["tsdb"]}", "--web.listen-address=127.0.0.1:0",
        ]);
        string line = await prometheus.ErrorLineAsync(l => l.Contains("msg=\"Listening on\"", StringComparison.Ordinal));
        await prometheus.ErrorLineAsync(l => l.Contains("Server is ready to receive web requests", StringComparison.Ordinal));
        using var client = new HttpClient { BaseAddress = new Uri($"http://{line.Split("address=")[1]}") };

        Assert.Equal(2, await ValueAsync(client, "sum(up) == 2"));
        Assert.True(await ValueAsync(client, "demofl_rounds_total{demofl_outcome=\"committed\"} > 0") > 0);

        // An alert compares these, so they must have the same labels.
        Assert.True(await ValueAsync(client, "demofl_round_intersection - demofl_round_minimum and demofl_round_selected") >= 0);
        Assert.Equal(4, await ValueAsync(client, "demofl_nodes{demofl_node_state=\"keyed\"} == 4"));
        Assert.True(await ValueAsync(client, "histogram_quantile(0.5, sum by (le) (demofl_node_step_duration_seconds_bucket{demofl_step=\"train\"})) > 0") > 0);
    }

    private static async Task ToolAsync(params string[] arguments)
    {
        using var tool = Demofl.StartProgram("/usr/bin/promtool", arguments);
        await tool.EndAsync().SucceededAsync();
    }

    /// <summary>The first value that a query has, once it has one.</summary>
    private static async Task<double> ValueAsync(HttpClient client, string query)
    {
        using var patience = new CancellationTokenSource(Started.Patience);
        while (true)
        {
            string answer = await client.GetStringAsync($"/api/v1/query?query={Uri.EscapeDataString(query)}", patience.Token);
            if (JsonNode.Parse(answer)!["data"]!["result"]!.AsArray() is [{ } first, ..])
            {
                return double.Parse(first["value"]![1]!.GetValue<string>(), System.Globalization.CultureInfo.InvariantCulture);
            }
        }
    }

    private string Configuration(Uri pages, Uri metrics)
    {
        string place = Path.Combine(Repository.Root, "deploy", "observability");
        File.Copy(Path.Combine(place, "demofl.rules.yml"), Folder["demofl.rules.yml"]);
        string shipped = File.ReadAllText(Path.Combine(place, "prometheus.yml"));
        string here = shipped.Replace("127.0.0.1:8080", pages.Authority, StringComparison.Ordinal).Replace("127.0.0.1:9464", metrics.Authority, StringComparison.Ordinal)
            .Replace("scrape_interval: 15s", "scrape_interval: 200ms", StringComparison.Ordinal);
        return Folder.Write("prometheus.yml", here);
    }
}
