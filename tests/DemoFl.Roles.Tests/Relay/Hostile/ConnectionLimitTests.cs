using DemoFl.Relay.Peers;
using Microsoft.Extensions.Time.Testing;
using static DemoFl.Relay.Tests.Hostile.Http2Frame;

namespace DemoFl.Relay.Tests.Hostile;

/// <summary>More connections and calls than there is room for.</summary>
public sealed class ConnectionLimitTests : FolderTests
{
    /// <summary>A gRPC message of length 0.</summary>
    private static readonly byte[] EmptyMessage = new byte[5];

    private readonly FakeTimeProvider _clock = Some.Clock();

    [Fact]
    public async Task Connections_BeyondAnAddressesUnjoined_AreClosedAndMembersStay()
    {
        await using var server = await StartAsync(new HostLimits { MaxUnjoinedPerAddress = 2 });
        await using var alice = await Bystander.JoinAsync(server);
        await using var bob = await Bystander.JoinAsync(server, "bob");
        await using (var first = await SettledAsync(server))
        await using (var second = await SettledAsync(server))
        {
            await using var third = await RawConnection.GreetAsync(server.Server.Address);
            Assert.Null(await third.EndingAsync());
            await server.AuditedAsync("limit_reached", "2 from one address are connected without a session");
            Assert.True(await first.SayAsync(Of(Ping, 0, 0, new byte[8])));
            await second.SayAsync(Of(Ping, 0, 0, new byte[8]));
            await second.ExpectAsync(Ping);
            await alice.AssertServedAsync();

            // The deadline makes room.
            _clock.Advance(new HostLimits().JoinDeadline);
            await first.EndingAsync();
            await second.EndingAsync();
        }

        // The server counts a connection until it has finished closing it, which no client sees.
        for (bool isTaken = false; !isTaken;)
        {
            await using var next = await RawConnection.GreetAsync(server.Server.Address);
            isTaken = await next.HearsAsync(Settings);
        }

        await bob.AssertServedAsync();
    }

    [Fact]
    public async Task Connections_BeyondAll_AreClosedWithALine()
    {
        await using var server = await StartAsync(new HostLimits { MaxConnections = 2 });
        await using var alice = await Bystander.JoinAsync(server);
        await using var first = await SettledAsync(server);
        await using var second = await RawConnection.GreetAsync(server.Server.Address);
        Assert.Null(await second.EndingAsync());
        await server.AuditedAsync("limit_reached", "2 in all are connected; raise --max-connections");
        await alice.AssertServedAsync();
    }

    [Fact]
    public async Task Calls_BeyondAnAddressesUnjoined_GetAStatusAndALine()
    {
        await using var server = await StartAsync(new HostLimits { MaxUnjoinedCallsPerAddress = 2 });
        await using var alice = await Bystander.JoinAsync(server);
        await using var connection = await RawConnection.GreetAsync(server.Server.Address);
        for (int stream = 1; stream <= 3; stream += 2)
        {
            await connection.SayAsync(Of(Headers, EndHeaders, stream, CallHeaders("/demofl.v1.Coordinator/Attend")));
        }

        await connection.SayAsync(Of(Headers, EndHeaders, 5, CallHeaders("/demofl.v1.Coordinator/Attend")));
        await server.AuditedAsync("limit_reached", "2 from one address are open without a session");
        var client = new V1.Coordinator.CoordinatorClient(server.Connect());
        var refused = await Assert.ThrowsAsync<RpcException>(() => client.GetStatusAsync(new StatusRequest()).ResponseAsync);
        Assert.Equal(StatusCode.ResourceExhausted, refused.StatusCode);

        // A member's calls are not counted.
        await alice.AssertServedAsync();
        await connection.DisposeAsync();
    }

    [Fact]
    public async Task Connection_ThatWasAnsweredAndIsIdle_IsClosedWithoutALine()
    {
        await using var server = await StartAsync(new HostLimits());
        await using var connection = await AnsweredAsync(server);

        _clock.Advance(new HostLimits().JoinDeadline);

        Assert.Null(await connection.EndingAsync());
        Assert.Empty(AuditReader.Text(Folder["audit.jsonl"]));
    }

    [Fact]
    public async Task Connection_ThatWasAnsweredAndAsksAtTheDeadline_IsToldToCloseFirst()
    {
        await using var server = await StartAsync(new HostLimits());
        await using var connection = await AnsweredAsync(server);

        // A watch is answered at once, and stays open.
        await connection.SayAsync(
            [.. Of(Headers, EndHeaders, 3, CallHeaders("/grpc.health.v1.Health/Watch")), .. Of(Data, EndStream, 3, EmptyMessage)]);
        await connection.ExpectAsync(Data);
        _clock.Advance(new HostLimits().JoinDeadline);

        await connection.ExpectAsync(GoAway);
        Assert.Empty(AuditReader.Text(Folder["audit.jsonl"]));
        _clock.Advance(new HostLimits().ClosePatience);
        await server.AuditedAsync("deadline_expired", "no session within 60 s");
    }

    [Slow]
    [Fact]
    public async Task TlsHandshake_ThatIsNone_IsClosedWithALine()
    {
        await using var server = await StartAsync(new HostLimits(), tls: true);
        await using var alice = await Bystander.JoinAsync(server);
        await using var connection = await RawConnection.ConnectAsync(Plain(server), reads: false);
        await connection.SayAsync("GET / HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray());
        await connection.TextAsync();
        await server.AuditedAsync("protocol_violation", "the TLS handshake failed");
        await alice.AssertServedAsync();
    }

    [Slow]
    [Fact]
    public async Task TlsHandshake_ThatStops_IsClosedAtTheDeadlineWithALine()
    {
        var limits = new HostLimits { TlsHandshakeDeadline = TimeSpan.FromSeconds(5), JoinDeadline = TimeSpan.FromMinutes(5) };

        // Kestrel ends the handshake by the system's clock.
        await using var server = await TestServer.StartAsync(
            Folder.Path, change: s => s with { Chain = new(TestTls.Certificate), Limits = limits }, clock: TimeProvider.System);
        await using var alice = await Bystander.JoinAsync(server);
        await using var connection = await RawConnection.ConnectAsync(Plain(server), reads: false);

        // The beginning of a ClientHello of 512 bytes.
        await connection.SayAsync([0x16, 3, 1, 2, 0, 1]);
        await connection.TextAsync();
        await server.AuditedAsync("deadline_expired", "no TLS handshake within 5 s");
        await alice.AssertServedAsync();
    }

    private static Uri Plain(TestServer server) => new UriBuilder(server.Server.Address) { Scheme = Uri.UriSchemeHttp }.Uri;

    /// <summary>A connection whose one call has ended: its trailers have arrived.</summary>
    private static async Task<RawConnection> AnsweredAsync(TestServer server)
    {
        var connection = await RawConnection.GreetAsync(server.Server.Address);
        await connection.SayAsync(
            [.. Of(Headers, EndHeaders, 1, CallHeaders("/demofl.v1.Coordinator/GetStatus")), .. Of(Data, EndStream, 1, EmptyMessage)]);
        await connection.ExpectAsync(Data);
        await connection.ExpectAsync(Headers);
        return connection;
    }

    /// <summary>A connection that the server has taken.</summary>
    private static async Task<RawConnection> SettledAsync(TestServer server)
    {
        var connection = await RawConnection.GreetAsync(server.Server.Address);
        await connection.ExpectAsync(Settings);
        return connection;
    }

    private Task<TestServer> StartAsync(HostLimits limits, bool tls = false) => TestServer.StartAsync(
        Folder.Path, change: s => s with { Limits = limits, Chain = tls ? new(TestTls.Certificate) : null }, clock: _clock);
}
