using DemoFl.Identity;
using DemoFl.Relay.Hosting;
using Grpc.Health.V1;
using Microsoft.Extensions.Logging;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace DemoFl.Relay.Tests.Hosting;

/// <summary>What probes hear: that nodes can come, or that they had better not.</summary>
public sealed class ReadinessTests : FolderTests
{
    [Fact]
    public async Task Ready_ARunningServer_IsAndLeavesNothingInItsFolder()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, change: s => s with { HttpPort = 0 });
        Assert.Equal((ServingStatus.Serving, 200), await ProbeAsync(server));
        Assert.DoesNotContain(".probe", Directory.EnumerateFiles(Folder.Path).Select(Path.GetFileName));
    }

    [Fact]
    public async Task Ready_TheFolderCannotBeWrittenAnyMore_IsNotAndIsAgainWhenItCan()
    {
        var clock = Some.Clock();
        await using var server = await TestServer.StartAsync(Folder.Path, change: s => s with { HttpPort = 0 }, clock: clock);
        Directory.CreateDirectory(Folder[".probe"]);
        clock.Advance(Readiness.Interval);
        Assert.Equal((ServingStatus.NotServing, 503), await ProbeAsync(server));

        Directory.Delete(Folder[".probe"]);
        clock.Advance(Readiness.Interval);
        Assert.Equal((ServingStatus.Serving, 200), await ProbeAsync(server));
    }

    /// <summary>Alive, and not ready, from the first moment on, while the open round has time to finish.</summary>
    [Fact]
    public async Task Ready_AStoppingServer_IsNotWhileItsRoundFinishes()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, Some.Job(), s => s with { HttpPort = 0 });
        var (alice, bob) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        await alice.ExpectAsync(f => f.RoundOpened);
        server.Server.Stop(TestServer.Patience);
        Assert.Equal((ServingStatus.NotServing, 503), await ProbeAsync(server));
        Assert.Equal(ServingStatus.Serving, await HealthAsync(server, ""));
        Assert.False(server.Server.Completion.IsCompleted);

        server.Server.Stop();
        Assert.Equal("stopped on request", (await bob.ExpectAsync(f => f.RunSuspended)).Reason);
        Assert.Equal("stopped on request", await server.FinishAsync(succeeded: false));

        // Who comes now is sent away, to come back.
        var refused = await Assert.ThrowsAsync<RpcException>(() => server.JoinAsync("carol"));
        Assert.Equal(StatusCode.Unavailable, refused.StatusCode);
    }

    [Fact]
    public async Task Ready_OneOfSeveralServers_IsWhenTheOthersHaveNothingAgainstIt()
    {
        using var key = IdentityKey.Create();
        using var log = new LogBook(LogLevel.Error);
        var (clock, objection) = (Some.Clock(), (string?)null);
        await using var listener = await Listener.StartAsync(
            TestServer.Settings(Folder.Path, key) with { Colleagues = [key.PublicKey] }, Folder["audit.jsonl"], log.Configure, clock);
        Assert.False(listener.Readiness.IsReady);

        listener.Readiness.Ask(() => objection);
        clock.Advance(Readiness.ServersInterval);
        Assert.True(listener.Readiness.IsReady);
        objection = "it is behind";
        clock.Advance(Readiness.ServersInterval);
        Assert.False(listener.Readiness.IsReady);
    }

    [Fact]
    public async Task Ready_TheCertificateExpires_IsNot()
    {
        var now = DateTimeOffset.UtcNow;
        var clock = new Microsoft.Extensions.Time.Testing.FakeTimeProvider(now);
        using var key = IdentityKey.Create();
        using var authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(1), now);
        using var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromMinutes(1), now);
        var settings = TestServer.Settings(Folder.Path, key) with { Chain = new(certificate) };
        await using var listener = await Listener.StartAsync(settings, Folder["audit.jsonl"], _ => { }, clock);
        Assert.True(listener.Readiness.IsReady);

        clock.Advance(TimeSpan.FromMinutes(1) + Readiness.Interval);
        Assert.False(listener.Readiness.IsReady);
    }

    private static async Task<(ServingStatus Health, int Page)> ProbeAsync(TestServer server)
    {
        using var http = new HttpClient { BaseAddress = server.Server.Pages };
        using var page = await http.GetAsync("/readyz");
        return (await HealthAsync(server, "ready"), (int)page.StatusCode);
    }

    private static async Task<ServingStatus> HealthAsync(TestServer server, string service) =>
        (await new Health.HealthClient(server.Connect()).CheckAsync(new HealthCheckRequest { Service = service })).Status;
}
