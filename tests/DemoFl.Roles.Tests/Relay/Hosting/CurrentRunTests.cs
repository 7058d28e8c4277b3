using DemoFl.Node.Connections;
using DemoFl.Relay.Hosting;
using Google.Rpc;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Status = Grpc.Core.Status;

namespace DemoFl.Relay.Tests.Hosting;

/// <summary>Responses to nodes from a follower and from the coordinator.</summary>
public sealed class CurrentRunTests : FolderTests
{
    private const string Coordinator = "demofl.v1.Coordinator";

    [Theory]
    [InlineData(null, "No run is coordinated here now.")]
    [InlineData("server-2", "No run is coordinated here now; server-2 coordinates.")]
    public async Task Attend_AnotherCoordinates_IsRefusedWithItsNameWhereItIsKnown(string? coordinator, string expected)
    {
        using var key = IdentityKey.Create();
        using var log = new LogBook(LogLevel.Error);
        await using var listener = await Listener.StartAsync(
            TestServer.Settings(Folder.Path, key),
            Folder["audit.jsonl"],
            log.Configure,
            TimeProvider.System
        );
        listener.Current.Coordinator = coordinator;
        using var channel = GrpcChannel.ForAddress(listener.Address);
        using var control = new V1.Coordinator.CoordinatorClient(channel).Attend();

        RpcException[] refusals =
        [
            await Assert.ThrowsAsync<RpcException>(() => control.ResponseStream.MoveNext(CancellationToken.None)),
            await Assert.ThrowsAsync<RpcException>(async () =>
                await new Health.HealthClient(channel).CheckAsync(new HealthCheckRequest { Service = Coordinator })
            ),
            Assert.Throws<RpcException>(() => listener.Current.Require()),
        ];
        Assert.All(refusals, refused =>
        {
            Assert.Equal(new Status(StatusCode.Unavailable, expected), new Status(refused.StatusCode, refused.Status.Detail));
            var info = refused.GetRpcStatus()!.Details.Single().Unpack<ErrorInfo>();
            Assert.Equal(("demofl", "NOT_COORDINATOR"), (info.Domain, info.Reason));
            Assert.Equal(coordinator, info.Metadata.GetValueOrDefault("coordinator"));
            Assert.True(CallFailure.HasNoRun(refused));
        });
        Assert.Empty(log.Errors);
    }

    [Fact]
    public async Task Attend_TheOnlyRunIsOver_IsRefusedWithoutAWarning()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, Some.Job(Some.Rules(nodes: 1, rounds: 1)));
        var alice = await server.JoinAsync("alice");
        var opened = await alice.ExpectAsync(frame => frame.RoundOpened);
        await alice.UploadAsync(opened.Round, new float[8], 10);
        await server.FinishAsync(succeeded: true);
        using var control = new V1.Coordinator.CoordinatorClient(server.Connect()).Attend();

        var refused = await Assert.ThrowsAsync<RpcException>(() => control.ResponseStream.MoveNext(CancellationToken.None));
        await server.FellServerAsync();

        Assert.DoesNotContain(server.Log.All, line => line.Text.Contains("refused", StringComparison.Ordinal));
        Assert.Equal("The run is over.", refused.Status.Detail);
        Assert.True(CallFailure.HasNoRun(refused));
    }

    /// <summary>A connection timer may fire once more during shutdown.</summary>
    [Fact]
    public async Task Disconnect_AListenerThatHasEnded_DoesNothing()
    {
        using var key = IdentityKey.Create();
        var listener = await Listener.StartAsync(
            TestServer.Settings(Folder.Path, key),
            Folder["audit.jsonl"],
            _ => { },
            TimeProvider.System
        );
        await listener.DisposeAsync();

        listener.Disconnect(default);
        listener.EndReadiness();
    }

    [Fact]
    public async Task Check_RunIsCoordinatedHere_IsServing()
    {
        await using var server = await TestServer.StartAsync(Folder.Path);
        var answer = await new Health.HealthClient(server.Connect()).CheckAsync(new HealthCheckRequest { Service = Coordinator });
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, answer.Status);
    }
}
