using System.Security.Cryptography.X509Certificates;
using DemoFl.Wire.Connections;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Nodes that reach the server only through a forward proxy.</summary>
public sealed class ProxyTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly X509Certificate2 _authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(30), Now);
    private readonly X509Certificate2 _certificate;

    public ProxyTests() => _certificate = FederationAuthority.IssueServer(_authority, [ConnectProxy.Host], TimeSpan.FromDays(1), Now);

    [Theory]
    [InlineData(null)]
    [InlineData("ada:s@cret")]
    public async Task Run_EveryNodeBehindAProxy_Commits(string? login)
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1), with: s => s with { Chain = new(_certificate) });
        federation.TlsAuthority = _authority;
        await using var proxy = new ConnectProxy(federation.Address.Port, login: login);
        var server = new UriBuilder(federation.Address) { Host = ConnectProxy.Host }.Uri;
        string address = login is null ? proxy.Place : proxy.Place.Replace("//", "//ada:s%40cret@", StringComparison.Ordinal);
        for (int i = 0; i < 3; i++)
        {
            federation.Join($"n-{i}", StubTrainer.Steady(), o => o with { Server = server }, proxy: ServerProxy.Parse(address));
        }

        await federation.CompleteAsync();

        Assert.Equal([$"{ConnectProxy.Host}:{server.Port}"], proxy.Targets.Distinct());
        Assert.DoesNotContain(federation.Log.All, l => l.Text.Contains("cret", StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _authority.Dispose();
    }
}
