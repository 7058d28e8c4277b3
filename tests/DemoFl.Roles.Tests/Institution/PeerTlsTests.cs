using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Institution.Tests.Alliances;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests;

#pragma warning disable CA5398 // The versions are what is tested.

[Slow]
public sealed class PeerTlsTests : FolderTests
{
    [Theory]
    [InlineData(SslProtocols.Tls12, SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls12 | SslProtocols.Tls13, SslProtocols.Tls13)]
    public async Task Handshake_InBothDirections_TakesThePeersNewestVersion(SslProtocols offered, SslProtocols expected)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var nobody = new TakenPort();
        using var own = IdentityKey.Create();
        using var peer = IdentityKey.Create();
        using var absent = IdentityKey.Create();
        Peer[] peers =
        [
            new("m0", new Uri("https://itself:1"), own.PublicKey),
            new("m1", new Uri($"https://{listener.LocalEndpoint}"), peer.PublicKey),
            new("m2", new Uri($"https://127.0.0.1:{nobody.Number}"), absent.PublicKey),
        ];
        var settings = new InstitutionSettings
        {
            Peers = new PeerList("test", [.. peers]),
            Key = own,
            Address = IPAddress.Loopback,
            Folder = Folder.Path,
            Trainer = StubTrainer.Moving((_, _) => 0, 10),
            Farewell = TimeSpan.Zero,
        };
        var job = Rules.JobOf(Alliance.Rules(rounds: 1));
        var observer = new Alliances.Member(() => settings, job, new LogBook(LogLevel.Error));
        await using var institution = await Institution.StartAsync(settings, job, observer, _ => { });
        using var certificate = new OwnCertificate(peer.CertifySelf("m1", DateTimeOffset.UtcNow));

        using var incoming = await listener.AcceptTcpClientAsync(deadline.Token);
        await using var called = new SslStream(incoming.GetStream(), false, IsInstitution);
        await called.AuthenticateAsServerAsync(certificate.Certificate, clientCertificateRequired: true, offered, false);
        using var outgoing = new TcpClient();
        await outgoing.ConnectAsync(IPAddress.Loopback, institution.Address.Port, deadline.Token);
        await using var calling = new SslStream(outgoing.GetStream(), false, IsInstitution);
        var options = new SslClientAuthenticationOptions
        {
            EnabledSslProtocols = offered,
            ClientCertificateContext = certificate.Context,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
        };
        await calling.AuthenticateAsClientAsync(options, deadline.Token);

        Assert.Equal((expected, expected), (called.SslProtocol, calling.SslProtocol));

        // The server answers the HTTP/2 preface only if it has admitted the peer.
        await calling.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray(), deadline.Token);
        Assert.NotEqual(0, await calling.ReadAsync(new byte[9], deadline.Token));

        bool IsInstitution(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors) =>
            new PinnedKeys([own.PublicKey]).TryFind(shown as X509Certificate2, out _);
    }
}
