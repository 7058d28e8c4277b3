using System.Text.Json.Nodes;
using DemoFl.Relay.Cluster;
using Microsoft.Extensions.Logging;
using static DemoFl.Institution.Tests.Servers.ServiceClusterTests;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A cluster's servers are added, removed and replaced while it runs.</summary>
[Long]
public sealed class MembershipTests
{
    private static readonly int[] Founders = [0, 1, 2];

    [Fact]
    public async Task NewerList_OnAFollowerDuringAJob_ReplacesTheCoordinatorAndKeepsJobsAndRounds()
    {
        await using var cluster = await FoundAsync(servers: 5);
        int coordinator = await CoordinatorAsync(cluster);
        int[] wanted = [(coordinator + 1) % 3, 3, 4];
        cluster.List(2, wanted, 3, 4);
        await Task.WhenAll(cluster.StartAsync(3), cluster.StartAsync(4));
        await SubmitAsync(cluster, coordinator, "short", rounds: 1);
        cluster.Join(3);
        await UntilAsync(() => StateOf(cluster.Servers[coordinator].Folder, 1) == JobState.Succeeded);
        await SubmitAsync(cluster, coordinator, "long", rounds: 100_000);
        cluster.Join(3);
        await cluster.Servers[coordinator].AgreesOnAsync(3);

        cluster.List(2, wanted, wanted[0]);
        foreach (var removed in Founders.Except(wanted).Select(i => cluster.Servers[i]))
        {
            await removed.Events.WhenAsync<ClusterEvent.Removed>(_ => true);
            await removed.StopAsync();
        }

        await cluster.StartAsync(coordinator);
        await UntilAsync(() => cluster.Servers[coordinator].Server.IsRemoved);
        await cluster.Servers[coordinator].StopAsync();

        // Only the two new servers are left, and they are a majority.
        ulong reached = cluster.Servers[wanted[0]].Events.All.OfType<ClusterEvent.RoundAgreed>().Last().Round.Value;
        await cluster.Servers[wanted[0]].StopAsync();
        Assert.All([3, 4], i =>
            Assert.True(File.Exists(Path.Combine(cluster.Servers[i].Folder, "jobs/0001/checkpoints/round-000001.safetensors")))
        );
        await cluster.Servers[3].AgreesOnAsync(reached + 3);

        string information = string.Concat(cluster.Log.Where(line => line.Level == LogLevel.Information).Select(line => line.Text));
        Assert.Contains("servers are changing", information, StringComparison.Ordinal);
        Assert.Contains("no key that is listed", information, StringComparison.Ordinal);
    }

    [Fact]
    public async Task NewerList_WithoutALostServer_ReplacesItAndOutlastsOlderFiles()
    {
        await using var cluster = await FoundAsync(servers: 4);
        await SubmitAsync(cluster, await CoordinatorAsync(cluster), "job", rounds: 1);
        await cluster.Servers[2].StopAsync();

        cluster.List(1, [0, 1, 3], 0);
        await AdvisesAsync(cluster, 1, "list of s0 has other members than the cluster, but the same version, 1, so it is ignored");
        cluster.List(2, [0, 1, 3], 0, 3);
        await AdvisesAsync(cluster, 1, "changing to version 2 of their list: s3 cannot be reached");
        Assert.Empty(await WarningsAsync(cluster, 1));
        cluster.With = settings => settings with { KeptJobs = 5 };
        await cluster.StartAsync(3);
        await Task.WhenAll(VotersAsync(cluster, 0, "s0 s1 s3"), VotersAsync(cluster, 1, "s0 s1 s3"), VotersAsync(cluster, 3, "s0 s1 s3"));
        await WarnsAsync(cluster, 1, @"admin token is known to a removed server \(s2\)");
        await WarnsAsync(cluster, 1, "--keep-jobs differs .*5 at s3");
        await UntilAsync(() => cluster.Log.Any(line => line.Text.Contains("s2 was unreachable at its removal", StringComparison.Ordinal)));

        // Under the first list, s1 alone would be no majority.
        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await Task.WhenAll(cluster.StartAsync(1), cluster.StartAsync(3));
        await SubmitToAnyAsync(cluster, 1, 3);
        await UntilAsync(() => StateOf(cluster.Servers[3].Folder, 2) != JobState.Unspecified);
        Assert.NotEqual(JobState.Unspecified, StateOf(cluster.Servers[3].Folder, 1));
    }

    private static async Task<ServerCluster> FoundAsync(int servers)
    {
        var cluster = ServerCluster.Taking(servers, new StubDesk());
        cluster.List(1, Founders, Founders);
        await Task.WhenAll(Founders.Select(cluster.StartAsync));
        return cluster;
    }

    private static async Task SubmitToAnyAsync(ServerCluster cluster, params int[] servers)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        for (int i = 0; ; i++)
        {
            try
            {
                await SubmitAsync(cluster, servers[i % servers.Length], "later", rounds: 1);
                return;
            }
            catch (Grpc.Core.RpcException e) when (e.StatusCode == Grpc.Core.StatusCode.Unavailable)
            {
                await Task.Delay(100, late.Token);
            }
        }
    }

    /// <summary>Waits until a server has applied the removal that leaves these voters.</summary>
    private static Task<ClusterEvent.Members> VotersAsync(ServerCluster cluster, int server, string names) =>
        cluster
            .Servers[server]
            .Events.WhenAsync<ClusterEvent.Members>(m => string.Join(' ', m.Servers.Order(StringComparer.Ordinal)) == names);

    private static async Task<string> WarningsAsync(ServerCluster cluster, int server)
    {
        using var channel = Grpc.Net.Client.GrpcChannel.ForAddress(cluster.Servers[server].Address!);
        return string.Join('\n', (await new V1.Coordinator.CoordinatorClient(channel).GetStatusAsync(new StatusRequest())).Warnings);
    }

    private static async Task WarnsAsync(ServerCluster cluster, int server, string pattern)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (!System.Text.RegularExpressions.Regex.IsMatch(await WarningsAsync(cluster, server), pattern))
        {
            await Task.Delay(50, late.Token);
        }
    }

    private static async Task AdvisesAsync(ServerCluster cluster, int server, string advice)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        using var pages = new HttpClient();
        var frame = new Uri(cluster.Servers[server].Server.Pages!, "console.json");
        while (!$"{JsonNode.Parse(await pages.GetStringAsync(frame, late.Token))!["advice"]}".Contains(advice, StringComparison.Ordinal))
        {
            await Task.Delay(50, late.Token);
        }
    }
}
