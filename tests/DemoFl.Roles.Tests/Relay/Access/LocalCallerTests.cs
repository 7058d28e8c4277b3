using System.Net;
using DemoFl.Relay.Access;
using DemoFl.Relay.Peers;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Relay.Tests.Access;

/// <summary>Only the server's own user reads without a token.</summary>
public sealed class LocalCallerTests : FolderTests
{
    private const string Server = "0100007F:1B9E";
    private const string Client = "0100007F:C350";
    private const string Mapped = "0000000000000000FFFF0000";

    [Theory]
    [InlineData("127.0.0.1", "localhost:8080", "Accept", true)]
    [InlineData("::1", "[::1]:8080", "Accept", true)]
    [InlineData("::ffff:127.0.0.1", "127.0.0.1:8080", "Accept", true)]
    [InlineData("192.0.2.1", "localhost:8080", "Accept", false)]
    [InlineData("127.0.0.1", "fl.example.org", "Accept", false)]
    [InlineData("127.0.0.1", "127.0.0.1:8080", "Forwarded", false)]
    public void IsDirect_ByPeerHostAndProxyHeader_NeedsAllToAgree(string peer, string host, string header, bool expected)
    {
        var http = new DefaultHttpContext();
        http.Connection.RemoteIpAddress = IPAddress.Parse(peer);
        http.Request.Host = new HostString(host);
        http.Request.Headers[header] = "x";
        Assert.Equal(expected, LocalCaller.IsDirect(http));
    }

    [Theory]
    [InlineData($"{Client} {Server}", 0, 78, true)]
    [InlineData($"{Mapped}{Client} {Mapped}{Server}", 0, 78, true)]
    [InlineData($"{Client} {Server}", 33, 78, false)]
    [InlineData($"{Client} {Server}", 0, 0, false)]
    [InlineData($"0200007F:C350 {Server}", 0, 78, false)]
    public void AreSame_ServerOfRoot_NeedsAnOpenSocketOfRootAtTheOtherEnd(string ends, int user, int inode, bool expected)
    {
        var server = new IPEndPoint(IPAddress.Loopback, 7070);
        var client = new IPEndPoint(IPAddress.Loopback, 50000);
        string[] rows = [Row(ends, user, inode), Row($"{Server} {Client}", 0, 77)];

        Assert.Equal(expected, SocketUsers.AreSame(server, client, rows));
        Assert.Null(SocketUsers.AreSame(server, client, rows[..1]));
    }

    [Fact]
    public async Task Status_ThroughAProxy_NeedsAToken()
    {
        await using var server = await TestServer.StartAsync(Folder.Path);
        var client = new V1.Coordinator.CoordinatorClient(server.Connect());
        var headers = new Metadata { { Wire.VersionHeader.Name, Wire.VersionHeader.Value } };
        await client.GetStatusAsync(new V1.StatusRequest(), headers);

        headers.Add("x-forwarded-for", "192.0.2.1");
        var refusal = await Assert.ThrowsAsync<RpcException>(() => client.GetStatusAsync(new V1.StatusRequest(), headers).ResponseAsync);

        Assert.Equal(StatusCode.Unauthenticated, refusal.StatusCode);
    }

    [Theory]
    [InlineData("Accept-Language", false, HttpStatusCode.OK)]
    [InlineData("Via", false, HttpStatusCode.Unauthorized)]
    [InlineData("Via", true, HttpStatusCode.OK)]
    public async Task Results_OfAServerWithoutTokens_AreForItsOwnUserUnlessThePortIsTrusted(
        string header,
        bool isTrusted,
        HttpStatusCode expected
    )
    {
        await using var server = await TestServer.StartAsync(Folder.Path, change: s => s with { HttpPort = 0, IsHttpTrusted = isTrusted });
        using var client = new HttpClient();
        client.DefaultRequestHeaders.TryAddWithoutValidation(header, "x");

        using var answer = await client.GetAsync(new Uri(server.Server.Pages!, "results.json"));

        Assert.Equal(expected, answer.StatusCode);
    }

    private static string Row(string ends, int user, int inode) =>
        $"   1: {ends} 01 00000000:00000000 00:00000000 00000000 {user}        0 {inode} 1";
}
