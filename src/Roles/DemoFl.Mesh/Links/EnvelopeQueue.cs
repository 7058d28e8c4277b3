using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Mesh.Links;

/// <summary>
/// Sees to it that short envelopes arrive while ways come and go: what a way that broke had not delivered goes again, and what has no way waits for one, until the
/// patience ends and it comes back. Envelopes from one node to another stay in order. Thread-safe.
/// </summary>
/// <param name="trySend">Sends an envelope where there is a way now.</param>
/// <param name="comesBack">Told of an envelope that could not be delivered.</param>
/// <param name="patience">For how long one waits.</param>
/// <param name="clock">Measures it.</param>
internal sealed class EnvelopeQueue(Func<Passage, bool> trySend, Action<Passage> comesBack, TimeSpan patience, TimeProvider clock)
{
    /// <summary>Envelopes that may wait for a way; there is no room for more.</summary>
    private const int MaxWaiting = PeerLink.MaxQueuedWords;

    private readonly Lock _gate = new();
    private List<(long Since, Passage Passage)> _waiting = [];

    /// <summary>Takes an envelope whose sender and receiver are named.</summary>
    public void Post(Passage passage)
    {
        lock (_gate)
        {
            if (!_waiting.Exists(w => PairOf(w.Passage) == PairOf(passage)) && trySend(passage))
            {
                return;
            }

            if (_waiting.Count < MaxWaiting)
            {
                _waiting.Add((clock.GetTimestamp(), passage));
                return;
            }
        }

        comesBack(passage);
    }

    /// <summary>There may be ways that there were not.</summary>
    public void Deliver()
    {
        lock (_gate)
        {
            // One that cannot go keeps those behind it waiting, too.
            var held = new HashSet<(ByteString, ByteString)>();
            var left = new List<(long, Passage Passage)>();
            foreach (var waiting in _waiting)
            {
                if (held.Contains(PairOf(waiting.Passage)) || !trySend(waiting.Passage))
                {
                    held.Add(PairOf(waiting.Passage));
                    left.Add(waiting);
                }
            }

            _waiting = left;
        }
    }

    /// <summary>A way has broken: what it had not delivered goes before everything that came later.</summary>
    /// <param name="close">Has it take nothing more, and gives that.</param>
    public void TakeBack(Func<IEnumerable<Passage>> close)
    {
        lock (_gate)
        {
            long now = clock.GetTimestamp();
            _waiting = [.. close().Select(p => (now, p)), .. _waiting];
            Deliver();
        }
    }

    /// <summary>What has waited for too long comes back; to be called at regular times.</summary>
    public void GiveBack()
    {
        ILookup<bool, (long Since, Passage Passage)> byLateness;
        lock (_gate)
        {
            byLateness = _waiting.ToLookup(w => clock.GetElapsedTime(w.Since) >= patience);
            _waiting = [.. byLateness[false]];
        }

        foreach (var (_, passage) in byLateness[true])
        {
            comesBack(passage);
        }
    }

    private static (ByteString From, ByteString To) PairOf(Passage passage) => (passage.From, passage.To);
}
