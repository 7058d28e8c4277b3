using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity.Tests;

/// <summary>Certificates that keys give themselves, in the use they are made for: peers who know each other's keys, over TLS 1.3.</summary>
public sealed class PinnedTlsTests : IDisposable
{
    private readonly IdentityKey _alice = IdentityKey.Create();
    private readonly IdentityKey _bob = IdentityKey.Create();
    private readonly IdentityKey _stranger = IdentityKey.Create();
    private ReadOnlyMemory<byte> _seenByServer;
    private ReadOnlyMemory<byte> _seenByClient;

    [Fact]
    public async Task Handshake_OfPeers_TellsEachWhoTheOtherIs()
    {
        await ShakeHandsAsync(server: _alice, client: _bob);
        Assert.Equal(_bob.PublicKey.ToArray(), _seenByServer.ToArray());
        Assert.Equal(_alice.PublicKey.ToArray(), _seenByClient.ToArray());
    }

    [Fact]
    public async Task Handshake_WithAStranger_IsRefusedByThePeer()
    {
        await Assert.ThrowsAsync<AuthenticationException>(() => ShakeHandsAsync(server: _stranger, client: _bob));
        await Assert.ThrowsAsync<AuthenticationException>(() => ShakeHandsAsync(server: _alice, client: _stranger));
    }

    [Fact]
    public async Task Handshake_WithKeysReimportedAsOnWindows_Succeeds()
    {
        await ShakeHandsAsync(server: _alice, client: _bob, TlsKeyStorage.Reimport);
        Assert.Equal(_bob.PublicKey.ToArray(), _seenByServer.ToArray());
    }

    public void Dispose()
    {
        _stranger.Dispose();
        _bob.Dispose();
        _alice.Dispose();
    }

    private async Task ShakeHandsAsync(IdentityKey server, IdentityKey client, Func<X509Certificate2, X509Certificate2>? copy = null)
    {
        var peers = new PinnedKeys([_alice.PublicKey, _bob.PublicKey]);
        using X509Certificate2 serverCertificate = server.CertifySelf("server", DateTimeOffset.UtcNow);
        using X509Certificate2 clientCertificate = client.CertifySelf("client", DateTimeOffset.UtcNow);
        using X509Certificate2? serverCopy = copy?.Invoke(serverCertificate), clientCopy = copy?.Invoke(clientCertificate);
        await LoopbackTls.ShakeHandsAsync(
            new SslServerAuthenticationOptions
            {
                EnabledSslProtocols = SslProtocols.Tls13,
                ServerCertificate = serverCopy ?? serverCertificate,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, shown, _, _) => peers.TryFind((X509Certificate2?)shown, out _seenByServer),
            },
            new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = SslProtocols.Tls13,
                TargetHost = "server",
                ClientCertificates = [clientCopy ?? clientCertificate],
                RemoteCertificateValidationCallback = (_, shown, _, _) => peers.TryFind((X509Certificate2?)shown, out _seenByClient),
            });
    }
}
