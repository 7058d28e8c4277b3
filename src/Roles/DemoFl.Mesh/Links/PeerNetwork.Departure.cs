using System.Collections.Concurrent;
using DemoFl.V1;

namespace DemoFl.Mesh.Links;

// The end of a run: when a peer may leave without keeping another waiting.
internal sealed partial class PeerNetwork
{
    /// <summary>The time for the peers' acknowledgements, however short the stay.</summary>
    private static readonly TimeSpan AcknowledgementTime = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<NodeId, bool> _finishedOthers = new();
    private readonly ConcurrentDictionary<NodeId, int> _incomingCalls = new();
    private volatile bool _finished;

    /// <summary>Whether a peer has not said yet that it needs nothing more, or has yet to hear of <see cref="Finish"/>.</summary>
    public bool Unfinished => _links.Values.Any(IsAwaited);

    /// <summary>Tells the peers that this one needs nothing more of them.</summary>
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
    /// <param name="stay">The time limit.</param>
    /// <param name="notify">Receives a sentence for the user if the wait is noticeable.</param>
    /// <param name="cancellation">Ends the wait.</param>
    internal async Task FinishAsync(TimeSpan stay, Action<string>? notify, CancellationToken cancellation)
    {
        Finish();
        long began = _clock.GetTimestamp();
        await WaitAsync(stay > AcknowledgementTime ? IsAwaited : WaitsForFinish, AcknowledgementTime);
        string[] awaited = [.. _links.Values.Where(IsAwaited).Select(link => link.Peer.Name)];
        if (stay > AcknowledgementTime && awaited is not [])
        {
            notify?.Invoke(
                $"Waiting up to {stay.TotalSeconds:0} s for {string.Join(", ", awaited)} to finish (--stay). The result follows."
            );
        }

        await WaitAsync(IsAwaited, stay);

        async Task WaitAsync(Func<PeerLink, bool> isPending, TimeSpan limit)
        {
            while (_links.Values.Any(isPending) && _clock.GetElapsedTime(began) < limit)
            {
                await Task.Delay(LookAround, _clock, cancellation);
            }
        }
    }

    /// <summary>A peer has opened its stream of messages to this one.</summary>
    internal void CallOpened(NodeId peer) => _incomingCalls.AddOrUpdate(peer, 1, (_, calls) => calls + 1);

    internal void CallClosed(NodeId peer) => _incomingCalls.AddOrUpdate(peer, 0, (_, calls) => calls - 1);

    private bool IsAwaited(PeerLink link) => !_finishedOthers.ContainsKey(link.Id) || (_finished && WaitsForFinish(link));

    /// <summary>
    /// Leaving cancels the calls, which discards what a peer has not read. A peer with no connection in either direction has left.
    /// </summary>
    private bool WaitsForFinish(PeerLink link) => !link.IsFinishHeard && (link.IsUp || _incomingCalls.GetValueOrDefault(link.Id) > 0);
}
