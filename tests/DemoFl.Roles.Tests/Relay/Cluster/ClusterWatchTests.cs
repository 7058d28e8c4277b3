using System.Net;
using DemoFl.Relay.Cluster;
using Grpc.Net.Client;

namespace DemoFl.Relay.Tests.Cluster;

/// <summary>Cluster status and readiness, as reported by every server.</summary>
[Slow]
public sealed class ClusterWatchTests
{
    [Fact]
    public async Task Servers_WhicheverIsAsked_AreReadyAndNameWhoCoordinates()
    {
        await using var servers = await ThreeServers.StartAsync(Some.Job());
        string coordinator = await servers.CoordinatorAsync();
        foreach (var (name, server) in servers.Running)
        {
            await ReadyAsync(server, HttpStatusCode.OK);
            var status = await WhenAsync(server, s =>
                s.Servers.All(o => o is { Reached: true, Counts: true }) && s.Servers.Any(o => o.Coordinates)
            );
            Assert.Equal(["s1", "s2", "s3"], status.Servers.Select(s => s.Name));
            Assert.Equal((coordinator, name), (status.Servers.Single(s => s.Coordinates).Name, status.Servers.Single(s => s.Self).Name));
            Assert.Equal("", status.Advice);
            if (name != coordinator)
            {
                Assert.Equal(ClusterWatch.Following, status.Phase);
            }
        }
    }

    /// <summary>Two of three servers stay ready, which rolling updates need; a lone server does not.</summary>
    [Fact]
    public async Task Servers_AsOthersGo_AreReadyWhileAMajorityIsThere()
    {
        await using var servers = await ThreeServers.StartAsync(Some.Job());
        string coordinator = await servers.CoordinatorAsync();
        string[] others = [.. servers.Running.Keys.Where(n => n != coordinator)];
        await servers.EndAsync(others[0]);
        var left = servers.Running[others[1]];
        var status = await WhenAsync(left, s => s.Servers.Any(o => !o.Reached));
        Assert.StartsWith("unreachable for ", status.Servers.Single(s => s.Name == others[0]).Words, StringComparison.Ordinal);
        await ReadyAsync(left, HttpStatusCode.OK);

        await servers.EndAsync(coordinator);
        await ReadyAsync(left, HttpStatusCode.ServiceUnavailable);
        await WhenAsync(left, s => s.Servers.All(o => !o.Coordinates));
    }

    /// <summary>An upgrade stops the next server as soon as this one is ready.</summary>
    [Fact]
    public async Task Server_Restarted_IsNotReadyBeforeItHasACoordinator()
    {
        var job = Some.Job();
        await using var servers = await ThreeServers.StartAsync(job);
        await ReadyAsync(servers.Running["s1"], HttpStatusCode.OK);
        await servers.EndAsync("s2");
        await servers.EndAsync("s3");

        await servers.RestartAsync("s1", job, heartbeat: TimeSpan.FromMilliseconds(50));

        // Readiness is refreshed every second, and a lone server knows that it votes only after its first election timeout.
        await WhenAsync(servers.Running["s1"], s => s.Servers.Any(o => o.SilentS > 2));

        using var http = new HttpClient { BaseAddress = servers.Running["s1"].Pages };
        using var answer = await http.GetAsync("/readyz");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
    }

    /// <summary>Waits until the readiness probe returns this status.</summary>
    private static async Task ReadyAsync(ClusterServer server, HttpStatusCode expected)
    {
        using var patience = new CancellationTokenSource(TestServer.Patience);
        using var http = new HttpClient { BaseAddress = server.Pages };
        while (true)
        {
            using var answer = await http.GetAsync("/readyz", patience.Token);
            if (answer.StatusCode == expected)
            {
                return;
            }
        }
    }

    private static async Task<FederationStatus> WhenAsync(ClusterServer server, Predicate<FederationStatus> suits)
    {
        using var patience = new CancellationTokenSource(TestServer.Patience);
        using var channel = GrpcChannel.ForAddress(server.Address);
        while (true)
        {
            var status = await new V1.Coordinator.CoordinatorClient(channel).GetStatusAsync(
                new StatusRequest(),
                cancellationToken: patience.Token
            );
            if (suits(status))
            {
                return status;
            }
        }
    }
}
