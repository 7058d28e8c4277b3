using System.Security.Cryptography;
using DemoFl.Node.Connections;
using Grpc.Health.V1;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Certificates issued by an intermediate CA, where the peer trusts only the root. Intermediates are never downloaded.</summary>
public sealed class ChainTests : IDisposable
{
    private readonly IssuedChain _chain = new();
    private readonly OwnCertificate _server;

    public ChainTests() => _server = new OwnCertificate(_chain.Server(), [IssuedChain.Bare(_chain.Middle)]);

    [Fact]
    public async Task Run_EverybodyKnowsTheRootAlone_Commits()
    {
        var trust = new FederationTrust([_chain.Root]);
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1), with: s => s with { Chain = _server, Trust = trust });
        federation.TlsAuthority = _chain.Root;
        for (int i = 0; i < 3; i++)
        {
            var key = IdentityKey.Create();
            using var bare = ECDsa.Create();
            bare.ImportSubjectPublicKeyInfo(key.PublicKey.Span, out _);
            using var node = _chain.NodeOf($"n-{i}", bare);
            byte[] certificate = [.. node.RawData, .. _chain.Middle.RawData];
            federation.Join($"n-{i}", StubTrainer.Steady(), o => o with { Key = key, Trust = trust, Certificate = certificate });
        }

        await federation.CompleteAsync();
        Assert.False(_chain.WasAsked);
    }

    /// <summary>Later connections would resume the TLS session, which does not retain intermediate certificates.</summary>
    [Fact]
    public async Task Connect_ServerAsksForCertificates_IsShownTheWholeChainEachTime()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1), with: s =>
            s with
            {
                Chain = _server,
                ClientAuthority = new FederationTrust([_chain.Root]),
            }
        );
        using var own = new OwnCertificate(_chain.Node("alice"), [IssuedChain.Bare(_chain.Middle)]);

        // TLS sessions are cached by host name, not by address.
        var server = new UriBuilder(federation.Address) { Host = "localhost" }.Uri;
        for (int i = 0; i < 3; i++)
        {
            using var connection = new ServerConnection(server, _chain.Root) { Own = own };
            var health = await new Health.HealthClient(connection.Control).CheckAsync(new HealthCheckRequest());
            Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, health.Status);
        }

        using var alone = new OwnCertificate(_chain.Node("bob"));
        using var refused = new ServerConnection(server, _chain.Root) { Own = alone };
        var failure = await Assert.ThrowsAsync<RpcException>(async () =>
            await new Health.HealthClient(refused.Control).CheckAsync(new HealthCheckRequest())
        );
        Assert.Contains("rejects the TLS client certificate", refused.RefusalOf(failure), StringComparison.Ordinal);
        Assert.False(_chain.WasAsked);
    }

    /// <summary>A disconnect is not a certificate rejection if the server requested none.</summary>
    [Fact]
    public async Task RefusalOf_ServerThatDoesNotAskForCertificates_IsNone()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1), with: s => s with { Chain = _server });
        using var own = new OwnCertificate(_chain.Node("alice"), [IssuedChain.Bare(_chain.Middle)]);
        using var connection = new ServerConnection(federation.Address, _chain.Root) { Own = own };
        await new Health.HealthClient(connection.Control).CheckAsync(new HealthCheckRequest());
        Assert.Null(connection.RefusalOf(new RpcException(new Status(StatusCode.Unavailable, "", new IOException()), "hung up")));
    }

    public void Dispose()
    {
        _server.Dispose();
        _chain.Dispose();
    }
}
