using DemoFl.Identity;
using DemoFl.Mesh.Links;
using DemoFl.V1;

namespace DemoFl.Relay.Access;

/// <summary>
/// Sends a server's signed roster to the other servers of its cluster: at each change, when another set of them is reached, and now and
/// then, since a message may be lost. The roster authenticates itself, so this needs neither a coordinator nor a majority.
/// </summary>
internal sealed class RosterGossip : IDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Repetition = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly ITimer? _looks;
    private (SignedRoster? Roster, HashSet<NodeId> Reached, long At) _sent = (null, [], 0);

    public RosterGossip(RosterStore? store, PeerNetwork others, TimeProvider clock) =>
        _looks = store is null ? null : clock.CreateTimer(_ => Look(store.Current, others, clock), null, Pace, Pace);

    public void Dispose() => _looks?.Dispose();

    private void Look(SignedRoster roster, PeerNetwork others, TimeProvider clock)
    {
        lock (_gate)
        {
            var reached = others.Reached.ToHashSet();
            if (roster != _sent.Roster || !reached.SetEquals(_sent.Reached) || clock.GetElapsedTime(_sent.At) >= Repetition)
            {
                others.TellAll(new Word { Roster = roster.Text });
                _sent = (roster, reached, clock.GetTimestamp());
            }
        }
    }
}
