using System.Collections.Immutable;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Sessions;

/// <summary>
/// Broadcasts round requests. Nodes that received the previous one get only the changes to the party list. Others may fetch a long list
/// instead: pushing it to 10,000 nodes at once takes gigabytes, which overflows kernel buffers and drops packets.
/// </summary>
internal sealed class RoundBroadcaster
{
    /// <summary>Number of recent party lists kept for fetching; an unselected node may lag several rounds.</summary>
    public const int KeptLists = 16;

    private ServerFrame? _last;
    private ImmutableArray<NodeId> _parties = [];
    private ImmutableList<(Round Round, PartyChanges All)> _lists = [];

    /// <summary>Sends the round request to every session.</summary>
    /// <param name="sessions">All connected nodes.</param>
    /// <param name="opened">The round request.</param>
    /// <param name="round">The round number.</param>
    /// <param name="parties">The selected parties.</param>
    public void Tell(IEnumerable<Session> sessions, ServerFrame opened, Round round, ImmutableArray<NodeId> parties)
    {
        var told = KnownParties.Told(opened, parties);
        var changes = KnownParties.Told(opened, parties, _parties);
        var toFetch = KnownParties.ToFetch(opened);
        Volatile.Write(ref _lists, [.. _lists.TakeLast(KeptLists - 1), (round, told.Changes)]);
        var selected = parties.ToHashSet();
        foreach (var session in sessions)
        {
            if (selected.Contains(session.Node))
            {
                session.Selection.Select(round);
            }

            var whole = parties.Length >= session.FetchesPartiesFrom ? toFetch : told;
            var update = session.LastOpened == _last ? changes ?? whole : whole;
            session.Send(update);
            session.LastOpened = opened;
        }

        _last = opened;
        _parties = parties;
    }

    /// <summary>The full party list of a recent round, or null. Thread-safe.</summary>
    public PartyChanges? PartiesOf(Round round) => Volatile.Read(ref _lists).Find(list => list.Round == round).All;
}
