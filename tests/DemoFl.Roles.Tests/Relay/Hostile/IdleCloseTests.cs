using DemoFl.Node.Connections;
using DemoFl.Relay.Peers;
using Grpc.Health.V1;

namespace DemoFl.Relay.Tests.Hostile;

/// <summary>The client of nodes and commands survives the closing of a connection that has no session.</summary>
public sealed class IdleCloseTests : FolderTests
{
    [Fact]
    public async Task Poll_WhileTheServerClosesTheConnection_IsAnswered()
    {
        var clock = Some.Clock();
        await using var server = await TestServer.StartAsync(Folder.Path, clock: clock);
        using var connection = new ServerConnection(server.Address, tlsAuthority: null);
        var client = new V1.Coordinator.CoordinatorClient(connection.Control);
        var before = await client.GetStatusAsync(new StatusRequest());

        clock.Advance(new HostLimits().JoinDeadline);

        Assert.Equal(before.Run, (await client.GetStatusAsync(new StatusRequest())).Run);
        Assert.Empty(AuditReader.Text(Folder["audit.jsonl"]));
    }

    /// <summary>The worst order of the same race: the call has left, and the connection ends before the server reads it.</summary>
    [Fact]
    public async Task Poll_ConnectionEndsUnderTheCall_IsAnsweredOnANewOne()
    {
        await using var server = await TestServer.StartAsync(Folder.Path);
        await using var wire = new ClosingWire(server.Address);
        using var connection = new ServerConnection(wire.Address, tlsAuthority: null);
        await new V1.Coordinator.CoordinatorClient(connection.Control).GetStatusAsync(new StatusRequest());

        var health = await new Health.HealthClient(connection.Control).CheckAsync(new HealthCheckRequest());

        Assert.Equal((HealthCheckResponse.Types.ServingStatus.Serving, 2), (health.Status, wire.Checks));
    }

    /// <summary>Cuts the connection that carries the first health check.</summary>
    private sealed class ClosingWire(Uri server) : LocalWire(server)
    {
        private int _checks;

        public int Checks => Volatile.Read(ref _checks);

        protected override Action<ReadOnlyMemory<byte>> Follow(bool isToServer) =>
            bytes =>
            {
                if (bytes.Span.IndexOf("Health/Check"u8) >= 0 && Interlocked.Increment(ref _checks) == 1)
                {
                    Cut();
                }
            };
    }
}
