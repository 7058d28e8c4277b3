using System.Collections.Immutable;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Sessions;

/// <summary>
/// Tells nodes that a round is open: whoever has heard of the last one hears only what has changed about its parties. The others may fetch a long list instead of being told it: sent to
/// ten thousand at once it is gigabytes, which fill the system's buffers until it drops packets.
/// </summary>
internal sealed class OrderNews
{
    /// <summary>Rounds whose parties can be fetched: a node that is not selected may be some behind.</summary>
    public const int KeptLists = 16;

    private ServerFrame? _last;
    private ImmutableArray<NodeId> _parties = [];
    private ImmutableList<(Round Round, PartyChanges All)> _lists = [];

    /// <summary>Tells them.</summary>
    /// <param name="sessions">All nodes that are there.</param>
    /// <param name="opened">The round's order.</param>
    /// <param name="round">Its number.</param>
    /// <param name="parties">Who takes part in it.</param>
    public void Tell(IEnumerable<Session> sessions, ServerFrame opened, Round round, ImmutableArray<NodeId> parties)
    {
        var (told, changes, toFetch) = (KnownParties.Told(opened, parties), KnownParties.Told(opened, parties, _parties), KnownParties.ToFetch(opened));
        Volatile.Write(ref _lists, [.. _lists.TakeLast(KeptLists - 1), (round, told.Changes)]);
        foreach (var session in sessions)
        {
            var whole = parties.Length >= session.FetchesPartiesFrom ? toFetch : told;
            session.Send(!session.HearsChanges ? opened : session.LastOpened == _last ? changes ?? whole : whole);
            session.LastOpened = opened;
        }

        (_last, _parties) = (opened, parties);
    }

    /// <summary>All parties of one of the last rounds, or null; from any thread.</summary>
    public PartyChanges? PartiesOf(Round round) => Volatile.Read(ref _lists).Find(list => list.Round == round).All;
}
