using System.Collections.Concurrent;
using DemoFl.Institution;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Mesh.Links;

/// <summary>
/// All ways from this institution to the others: directly, and where a way is cut, by way of one that both reach. Thread-safe.
/// </summary>
internal sealed partial class PeerNetwork : IAsyncDisposable
{
    private static readonly TimeSpan LookAround = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<NodeId, HashSet<NodeId>> _reaches = new();
    private readonly ConcurrentDictionary<NodeId, long> _lastHeard = new();
    private readonly ConcurrentDictionary<NodeId, (long Agreed, long Lacked, bool Counts)> _agreements = new();
    private readonly Func<Peer, PeerLink> _open;
    private readonly EnvelopeQueue _queue;
    private readonly NodeMailbox _mailbox;
    private readonly TimeSpan _patience;
    private readonly TimeProvider _clock;
    private readonly NodeId _self;
    private readonly Action<IReadOnlyList<NodeId>> _changed;
    private readonly Lock _gate = new();
    private IReadOnlyList<NodeId> _lastReached = [];
    private volatile Dictionary<NodeId, PeerLink> _links;
    private ITimer? _rounds;

    /// <param name="self">This institution.</param>
    /// <param name="peers">All others.</param>
    /// <param name="open">Makes the direct way to one, which says at every beat how this institution stands, and tells here of its own changes.</param>
    /// <param name="changed">Told whom this institution reaches, whenever that changes.</param>
    /// <param name="mailbox">Of this institution's node, for what comes back.</param>
    /// <param name="patience">For how long an envelope waits for a way: well above what it takes to notice that one is broken.</param>
    /// <param name="clock">For waits.</param>
    public PeerNetwork(
        NodeId self, IEnumerable<Peer> peers, Func<Peer, Func<Standing>, Action<PeerLink>, PeerLink> open, Action<IReadOnlyList<NodeId>> changed, NodeMailbox mailbox,
        TimeSpan patience, TimeProvider clock)
    {
        (_self, _changed, _mailbox, _patience, _clock) = (self, changed, mailbox, patience, clock);
        _queue = new EnvelopeQueue(
            p => WayTo(Field.Node(p.To, "passage.to"), mayDetour: p.From == Field.Of(self))?.TryTell(new Word { Passage = p }) == true, Refuse, patience, clock);
        _open = peer => open(peer, Standing, OnChange);
        _links = peers.ToDictionary(p => p.Id, _open);
    }

    /// <summary>Raised again and again for one that neither hears nor is heard, however alive its connections look.</summary>
    public event Action<NodeId>? Silent;

    /// <summary>What this member tells the others of their agreement; set before <see cref="Start"/>, and null where nobody asks.</summary>
    public Func<(long Agreed, bool Counts)>? Agreement { get; set; }

    /// <summary>Begins to call them.</summary>
    public void Start()
    {
        using var changing = _changing.EnterScope();
        _rounds = _clock.CreateTimer(_ => LookAfter(), null, _patience / 4, _patience / 4);
        foreach (var link in _links.Values)
        {
            link.Start();
        }
    }

    /// <summary>How many others there are.</summary>
    public int Count => _links.Count;

    /// <summary>Those that are reached directly.</summary>
    public IReadOnlyList<NodeId> Reached => [.. _links.Values.Where(l => l.IsUp).Select(l => l.Id)];

    /// <exception cref="RpcException">Unavailable: the peer has left the cluster.</exception>
    public PeerLink LinkTo(NodeId peer) =>
        _links.GetValueOrDefault(peer) ?? throw new RpcException(new Status(StatusCode.Unavailable, $"{peer} is no longer a member."));

    /// <summary>What another said last of how it stands; null before it has said anything.</summary>
    public PeerSign? SignOf(NodeId peer) =>
        _lastHeard.TryGetValue(peer, out long heard) && _agreements.TryGetValue(peer, out var said) ? new PeerSign(_clock.GetElapsedTime(heard), said.Agreed, said.Lacked, said.Counts) : null;

    /// <summary>Tells another institution's consensus. May be lost, and is not sent by way of others: who coordinates must reach a majority itself.</summary>
    public void Tell(NodeId peer, ConsensusFrame message) => Tell(peer, new Word { Consensus = message });

    /// <summary>Tells all others that are reached directly. May be lost.</summary>
    public void TellAll(Word word)
    {
        foreach (var link in _links.Values)
        {
            link.TryTell(word);
        }
    }

    /// <summary>
    /// Sends a short envelope whose sender and receiver are named: of this institution's node, or of another's that has no other way to the receiver. It comes back
    /// when it cannot be delivered.
    /// </summary>
    public void Post(Passage passage) => _queue.Post(passage);

    /// <summary>Sends back what could not be delivered; what was on its way back is lost.</summary>
    public void Refuse(Passage passage)
    {
        if (passage.Refused)
        {
            return;
        }

        var back = new Passage { From = passage.To, To = passage.From, Content = passage.Content, Refused = true };
        if (back.To == Field.Of(_self))
        {
            _mailbox.TryDeliver(Field.Node(back.From, "passage.from"), back);
        }
        else
        {
            _queue.Post(back);
        }
    }

    /// <summary>A way for a long run of envelopes to one node; waits for one as long as a short envelope would.</summary>
    /// <exception cref="RpcException">Unavailable: there was none.</exception>
    public async Task<PeerLink> FindWayAsync(NodeId to, bool mayDetour, CancellationToken cancellation)
    {
        for (long began = _clock.GetTimestamp(); ; await Task.Delay(LookAround, _clock, cancellation))
        {
            if (WayTo(to, mayDetour) is { } way)
            {
                return way;
            }

            if (_clock.GetElapsedTime(began) >= _patience)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, $"Institution {to} cannot be reached{(mayDetour ? ", directly or through another" : "")}."));
            }
        }
    }

    /// <summary>Takes another institution's word of how it stands.</summary>
    public void Heard(NodeId peer, Standing standing)
    {
        long agreed = (long)Math.Min(standing.Agreed, long.MaxValue);
        _agreements[peer] = (agreed, Math.Max(0, (Agreement?.Invoke().Agreed ?? 0) - agreed), standing.Counts);
        _lastHeard[peer] = _clock.GetTimestamp();
        _views[peer] = standing.View;
        _reaches[peer] = [.. Field.List(standing.Reaches, "standing.reaches", ConsensusRules.MaxMembers, id => Field.Node(id, "standing.reaches"))];
        if (standing.Finished)
        {
            _finishedOthers[peer] = true;
        }

        _queue.Deliver();
    }

    public async ValueTask DisposeAsync()
    {
        if (_rounds is not null)
        {
            // Nobody is looked after any more when this returns.
            await _rounds.DisposeAsync();
        }

        await Task.WhenAll(_retired.Select(r => r.Stopped));
        await Task.WhenAll(_links.Values.Concat(_retired.Select(r => r.Link)).Select(l => l.DisposeAsync().AsTask()));
    }

    /// <summary>The direct way, or that to an institution which reaches it; null where there is none now.</summary>
    private PeerLink? WayTo(NodeId to, bool mayDetour) => _links.GetValueOrDefault(to) is { IsUp: true } direct ? direct
        : mayDetour ? _links.Values.FirstOrDefault(l => l.IsUp && l.Id != to && _reaches.GetValueOrDefault(l.Id)?.Contains(to) == true)
        : null;

    private void LookAfter()
    {
        _queue.GiveBack();
        foreach (var link in _links.Values.Where(l => !l.IsUp && _lastHeard.TryGetValue(l.Id, out long heard) && _clock.GetElapsedTime(heard) >= _patience / 2))
        {
            Silent?.Invoke(link.Id);
        }
    }

    private Standing Standing()
    {
        var (agreed, counts) = Agreement?.Invoke() ?? default;
        return new Standing
        {
            Reaches = { Reached.Select(Field.Of) }, Finished = _finished, Agreed = (ulong)agreed, Counts = counts,
            View = View,
        };
    }

    /// <summary>The others hear of it at the next beat: to tell each of each change at once took a cube of words, in which many institutions drowned as they came together.</summary>
    private void OnChange(PeerLink link)
    {
        if (link.Broken.IsCancellationRequested)
        {
            _queue.TakeBack(link.Close);
        }
        else
        {
            _queue.Deliver();
        }

        lock (_gate)
        {
            // Who has finished is left by the others as they finish.
            if (!_finished && Reached is var reached && !reached.SequenceEqual(_lastReached))
            {
                _lastReached = reached;
                _changed(reached);
            }
        }
    }
}
