using System.Collections.Concurrent;
using DemoFl.V1;

namespace DemoFl.Mesh.Links;

// The end of a run: when a peer may leave without keeping another waiting.
public sealed partial class PeerNetwork
{
    /// <summary>The time for the peers' acknowledgements, however short the stay.</summary>
    private static readonly TimeSpan AcknowledgementTime = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<NodeId, bool> _finishedOthers = new();
    private readonly ConcurrentDictionary<NodeId, int> _incomingCalls = new();
    private volatile bool _finished;

    /// <summary>Whether one of them has not said yet that it needs nothing more, or has yet to hear of <see cref="Finish"/>.</summary>
    public bool Unfinished => _links.Values.Any(link => !_finishedOthers.ContainsKey(link.Id) || (_finished && WaitsForFinish(link)));

    /// <summary>This institution needs nothing more of the others.</summary>
    public void Finish()
    {
        _finished = true;
        var standing = Standing();
        foreach (var link in _links.Values)
        {
            link.TryTell(new Word { Standing = standing });
        }
    }

    /// <summary>Finishes, and stays for slower peers, which may need this one for a majority or for its results.</summary>
    internal async Task FinishAsync(TimeSpan stay, CancellationToken cancellation)
    {
        Finish();
        long began = _clock.GetTimestamp();
        while ((IsWithin(stay) && Unfinished) || (IsWithin(AcknowledgementTime) && _links.Values.Any(WaitsForFinish)))
        {
            await Task.Delay(LookAround, _clock, cancellation);
        }

        bool IsWithin(TimeSpan limit) => _clock.GetElapsedTime(began) < limit;
    }

    /// <summary>A peer has opened its stream of messages to this one.</summary>
    internal void CallOpened(NodeId peer) => _incomingCalls.AddOrUpdate(peer, 1, (_, calls) => calls + 1);

    internal void CallClosed(NodeId peer) => _incomingCalls.AddOrUpdate(peer, 0, (_, calls) => calls - 1);

    /// <summary>
    /// Leaving cancels the calls, which discards what a peer has not read. A peer with no connection in either direction has left.
    /// </summary>
    private bool WaitsForFinish(PeerLink link) => !link.IsFinishHeard && (link.IsUp || _incomingCalls.GetValueOrDefault(link.Id) > 0);
}
