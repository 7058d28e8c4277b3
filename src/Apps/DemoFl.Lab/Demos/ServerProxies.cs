using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Lab.Demos;

/// <summary>TCP proxies that give demo servers addresses which are known before startup and survive restarts.</summary>
internal sealed class ServerProxies(IReadOnlyList<string> servers) : IAsyncDisposable
{
    private readonly Dictionary<string, (CuttableWay Servers, CuttableWay Nodes)> _proxies = servers.ToDictionary(
        s => s,
        _ => (new CuttableWay(), new CuttableWay())
    );

    /// <summary>Comma-separated server addresses for nodes.</summary>
    public string ForNodes => string.Join(',', servers.Select(s => $"http://127.0.0.1:{_proxies[s].Nodes.Port}"));

    /// <summary>Builds the cluster's peer list.</summary>
    public PeerList ListOf(string run, LocalIdentities identities) =>
        new(
            run,
            [
                .. servers.Select(s =>
                {
                    using var key = IdentityKey.LoadOrCreate(identities.KeyFileOf(s));
                    return new Peer(s, new Uri($"https://127.0.0.1:{_proxies[s].Servers.Port}"), key.PublicKey);
                }),
            ]
        );

    /// <summary>Points a server's proxies at its current ports.</summary>
    public void LeadTo(string server, Uri forServers, Uri forNodes)
    {
        _proxies[server].Servers.LeadTo(forServers.Port);
        _proxies[server].Nodes.LeadTo(forNodes.Port);
    }

    public async ValueTask DisposeAsync()
    {
        var all = _proxies.Values.SelectMany(pair => new[] { pair.Servers, pair.Nodes });
        await Task.WhenAll(all.Select(proxy => proxy.DisposeAsync().AsTask()));
    }
}
