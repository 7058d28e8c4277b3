namespace DemoFl.Protocol;

// Membership change, one server at a time (Ongaro's thesis, chapter 4). Only a cluster of servers uses it.
internal sealed partial class ConsensusMachine
{
    /// <summary>The latest configuration in the log, committed or not; null before the first.</summary>
    public Configuration? Configuration => _log.Configuration;

    /// <summary>Whether this member has neither entries nor a vote, so that nothing depends on the founders that it assumes.</summary>
    public bool IsBlank => !Counts && Last.Index == 0;

    /// <summary>A member whose removal is not committed still stands, because it may have the only up-to-date log (thesis 4.2.2).</summary>
    private bool MayStand => Counts && (_quorum.HasSelf || (_log.IsReconfiguring && WasVoter));

    private bool WasVoter => _applied.Configuration?.Voters.Contains(_rules.Self) ?? _rules.Members.Contains(_rules.Self);

    /// <summary>
    /// Splits a request before a configuration that may not be committed; null if it has none. The host steps the head, and the tail
    /// only if it then has every file that the applied entries need. Those files must reach a majority of the new voters, too.
    /// </summary>
    public (ConsensusMessage.AppendRequest Head, ConsensusMessage.AppendRequest Tail)? SplitAtConfiguration(
        ConsensusMessage.AppendRequest request
    )
    {
        if (Unproven(request).FirstOrDefault(e => e.Agreement is Agreement.Reconfigured) is not { } change)
        {
            return null;
        }

        int at = request.Entries.IndexOf(change);
        var previous = at == 0 ? request.Previous : request.Entries[at - 1].Position;
        return (request with { Entries = request.Entries[..at] }, request with { Previous = previous, Entries = request.Entries[at..] });
    }

    /// <summary>
    /// A member that lags must follow a coordinator that is not in its configuration yet (thesis 4.1). A removed member cannot disrupt the
    /// others, because they refuse its pre-vote while they have a coordinator (4.2.3).
    /// </summary>
    private bool MayHear(NodeId from) => _rules.IsReconfigurable ? from != _rules.Self : _rules.Others.Contains(from);

    private void OnSteer(ConsensusInput.Steer input, TimeSpan now)
    {
        if (_planner?.Successor(now) is { } successor)
        {
            HandOver(successor, now);
        }
        else if (_rules.IsReconfigurable && _planner?.Next(input, now) is { } next)
        {
            _log.Append(Ballot, new Agreement.Reconfigured(next));
            TrackMembers(now);
            _replication!.SendAll();
        }
    }

    /// <summary>A member that leaves is replicated to until that is committed, and so learns of it.</summary>
    private void TrackMembers(TimeSpan now) =>
        _replication?.Track((_applied.Configuration?.All ?? _rules.Members).Union(_log.Configuration?.All ?? []), now);

    private void OnConfigurationCommitted(TimeSpan now)
    {
        TrackMembers(now);
        if (_replication is not null && !_quorum.HasSelf && !_log.IsReconfiguring)
        {
            HandOver(_replication.Furthest, now);
        }
    }

    private void HandOver(NodeId successor, TimeSpan now)
    {
        Tell(successor, new ConsensusMessage.TimeoutNow(Ballot));
        StepDown(now);
        _election.Withdraw();
    }
}
