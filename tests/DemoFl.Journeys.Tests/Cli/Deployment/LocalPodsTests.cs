namespace DemoFl.Cli.Tests.Deployment;

/// <summary>After the steps of docs/operate/overlays.md, the overlays' command lines train as plain processes.</summary>
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
[Long]
public sealed class LocalPodsTests : FolderTests
{
    [KustomizeTheory("bash", "curl", "jq")]
    [InlineData("local")]
    [InlineData("production")]
    public async Task Overlay_AsTheGuideSays_TrainsAndAnswersItsProbes(string name)
    {
        var (guide, overlay) = (new Guide(Folder), await Overlay.RenderAsync(name));
        using var pods = new LocalPods(overlay, guide.Volumes);
        string apply = $"kubectl apply -k deploy/kubernetes/overlays/{name}\n";
        string[] steps = Guide.Block(apply).Split(apply);
        await guide.TypeAsync(steps[0] + apply);
        if (name == "production")
        {
            await ShareDataAsync(pods);
        }

        var server = Assert.Single(await pods.StartAsync("demofl-server"));
        var listening = await server.EventAsync("listening");
        pods.Server = new UriBuilder(listening.Text("address")) { Host = "localhost" }.Uri;
        pods.Describe("demofl-server");
        var nodes = await pods.StartAsync("demofl-node");
        string submit = Assert.Single(steps[1].Split('\n'), l => l.Contains("job submit", StringComparison.Ordinal));

        // Where a leader is struck, there must be one at any moment: the run goes on, and no leader hands its slot on.
        await guide.TypeAsync(submit.Replace(" < ", $" --set rounds={(name == "local" ? "10000 --set tenure=0" : "1")} < ", StringComparison.Ordinal));
        for (int i = 0; name == "production" && i < 5; i++)
        {
            string state = pods.VolumeOf($"demofl-node-{i}-state");
            await Demofl.RunAsync("approve 1 --show --wait 2m --keys", state).SucceededAsync();
            await Demofl.RunAsync("approve 1 --keys", state).SucceededAsync();
        }

        using (var log = guide.Start(submit.Split('<')[0].Replace("submit /dev/stdin --name first", "logs 1 --json", StringComparison.Ordinal)))
        {
            string round = await log.LineAsync(l => l.StartsWith("{\"event\":\"round\"", StringComparison.Ordinal));
            Assert.Equal(5, JsonNode.Parse(round)!["intersection"]!.GetValue<int>());
            if (name == "local")
            {
                // Only this overlay trains for more than one round here.
                await log.LineAsync(l =>
                    l.StartsWith("{\"event\":\"round\"", StringComparison.Ordinal) && (double?)JsonNode.Parse(l)!["accuracy"] > 0.6);
            }
        }

        var pages = new UriBuilder(listening.Text("pages")) { Host = "127.0.0.1" }.Uri;
        await RequireProbesAsync(overlay, "demofl-server", pages);
        await RequireProbesAsync(overlay, "demofl-node", new Uri((await nodes[0].EventAsync("metrics")).Text("address")));
        if (name == "local")
        {
            string pod = await StrikeAsync(overlay, new Uri(pages, "status.json"));
            Assert.NotEmpty(nodes[int.Parse(pod["demofl-node-".Length..], System.Globalization.CultureInfo.InvariantCulture)].Events("slotTaken"));
        }
        else
        {
            await guide.TypeAsync(Guide.Block("--dry-run=client"));
            await server.EventAsync("certificateRenewed");
        }
    }

    /// <summary>The claim that docs/operate/overlays.md describes.</summary>
    private async Task ShareDataAsync(LocalPods pods)
    {
        await Demofl.RunAsync("data split generated:train=500,test=50 --parties 5 --out", Folder["parts"]).SucceededAsync();
        for (int i = 0; i < 5; i++)
        {
            Directory.Move(Folder["parts", $"party-0{i + 1}"], Path.Combine(pods.VolumeOf("demofl-data"), $"demofl-node-{i}"));
        }
    }

    private static async Task RequireProbesAsync(Overlay overlay, string set, Uri place)
    {
        using var http = new HttpClient { BaseAddress = place };
        var container = overlay.Named("StatefulSet", set)["spec"]!["template"]!["spec"]!["containers"]![0]!;
        foreach (string probe in new[] { "startupProbe", "livenessProbe", "readinessProbe" })
        {
            using var answer = await http.GetAsync(container[probe]!["httpGet"]!["path"]!.GetValue<string>());
            Assert.True(answer.IsSuccessStatusCode, $"{set}, {probe}: {await answer.Content.ReadAsStringAsync()}");
        }
    }

    /// <summary>Runs the chaos job's own script, with a kubectl that only says what it was asked: the pod that would be killed.</summary>
    private async Task<string> StrikeAsync(Overlay overlay, Uri status)
    {
        string said = Folder["said"];
        Directory.CreateDirectory(Folder["bin"]);
        File.WriteAllText(Folder["bin", "kubectl"], $"#!/bin/sh\necho \"$@\" > {said}\n");
        File.SetUnixFileMode(Folder["bin", "kubectl"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var container = overlay.Named("CronJob", "demofl-chaos")["spec"]!["jobTemplate"]!["spec"]!["template"]!["spec"]!["containers"]![0]!;
        var (exitCode, _, error) = await Programs.RunAsync([.. container["command"]!.AsArray().Select(c => c!.GetValue<string>())], with: start =>
        {
            start.Environment["PATH"] = $"{Folder["bin"]}:{start.Environment["PATH"]}";
            start.Environment["STATUS"] = status.ToString();
        });
        Assert.True(exitCode == 0, error);
        string[] words = File.ReadAllText(said).Split(' ');
        Assert.Equal(["delete", "pod"], words[..2]);
        return words[2];
    }
}
