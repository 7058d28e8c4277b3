using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Lab.Demos;

/// <summary>How the institutions of a demonstration find each other on this machine, and the one that can be cut off from all others.</summary>
internal sealed class LocalWays : IAsyncDisposable
{
    private readonly Dictionary<string, CuttableWay> _common;
    private readonly Dictionary<string, CuttableWay> _apart;
    private readonly string _lonely;

    /// <param name="names">All of them.</param>
    /// <param name="lonely">The one that can be cut off.</param>
    public LocalWays(IReadOnlyList<string> names, string lonely)
    {
        _lonely = lonely;
        (_common, _apart) = (names.ToDictionary(n => n, _ => new CuttableWay()), names.Where(n => n != lonely).ToDictionary(n => n, _ => new CuttableWay()));
    }

    /// <summary>The list as one of them needs it: the names and keys of all, and its own ways to them.</summary>
    public PeerList ListFor(string name, string run, IReadOnlyDictionary<string, IdentityKey> keys) => new(run,
    [
        .. keys.Select(k => new Peer(
            k.Key, new Uri($"https://127.0.0.1:{(name == _lonely && k.Key != _lonely ? _apart : _common)[k.Key].Port}"), k.Value.PublicKey)),
    ]);

    /// <summary>An institution listens there now.</summary>
    public void LeadTo(string name, int port)
    {
        _common[name].LeadTo(port);
        _apart.GetValueOrDefault(name)?.LeadTo(port);
    }

    public void CutOff()
    {
        foreach (var way in _apart.Values.Append(_common[_lonely]))
        {
            way.Cut();
        }
    }

    public void Heal()
    {
        foreach (var way in _apart.Values.Append(_common[_lonely]))
        {
            way.Open();
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_common.Values.Concat(_apart.Values).Select(w => w.DisposeAsync().AsTask()));
}
