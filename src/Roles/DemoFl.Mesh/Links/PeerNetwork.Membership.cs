using System.Collections.Concurrent;
using DemoFl.Institution;
using DemoFl.V1;

namespace DemoFl.Mesh.Links;

// Peers that come and go. Only a cluster of servers changes its peers.
internal sealed partial class PeerNetwork
{
    private readonly Lock _changing = new();
    private readonly ConcurrentDictionary<NodeId, ServerView?> _views = new();
    private readonly ConcurrentQueue<(PeerLink Link, Task Stopped)> _retired = new();

    /// <summary>Sent to the peers at every beat.</summary>
    internal ServerView? View { get; set; }

    /// <summary>A peer's last view; null before it has spoken.</summary>
    internal ServerView? ViewOf(NodeId peer) => Has(peer) ? _views.GetValueOrDefault(peer) : null;

    internal IEnumerable<Peer> Peers => _links.Values.Select(l => l.Peer);

    internal bool Has(NodeId peer) => _links.ContainsKey(peer);

    internal bool Reaches(NodeId peer) => _links.GetValueOrDefault(peer) is { IsUp: true };

    /// <inheritdoc cref="PeerLink.IsOutdated"/>
    internal bool IsOutdated(NodeId peer) => _links.GetValueOrDefault(peer) is { IsOutdated: true };

    /// <summary>Sends a word, which may be lost.</summary>
    internal void Tell(NodeId peer, Word word) => _links.GetValueOrDefault(peer)?.TryTell(word);

    /// <summary>Connects to these peers from now on, and to no others.</summary>
    internal void Change(IEnumerable<Peer> peers) => Change(peers, keepsLinks: true);

    /// <summary>Replaces every link, so that the peers are greeted again.</summary>
    internal void Reconnect() => Change(Peers, keepsLinks: false);

    private void Change(IEnumerable<Peer> peers, bool keepsLinks)
    {
        using var changing = _changing.EnterScope();
        var before = _links;
        _links = peers.ToDictionary(
            p => p.Id,
            p => keepsLinks && before.GetValueOrDefault(p.Id) is { } link && link.Address == p.Address ? link : _open(p)
        );
        foreach (var link in before.Values.Except(_links.Values))
        {
            _retired.Enqueue((link, RetireAsync(link)));
        }

        foreach (var link in _links.Values.Except(before.Values).Where(_ => _rounds is not null))
        {
            link.Start();
        }
    }

    /// <summary>Leaves time for a few more beats, which tell a removed server of its removal.</summary>
    private async Task RetireAsync(PeerLink link)
    {
        await Task.Delay(_patience / 2, _clock);
        await link.StopAsync();
    }
}
