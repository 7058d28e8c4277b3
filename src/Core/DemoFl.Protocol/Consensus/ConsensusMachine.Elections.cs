namespace DemoFl.Protocol;

// Becoming the coordinator, and ceasing to be it.
internal sealed partial class ConsensusMachine
{
    private void OnTick(TimeSpan now)
    {
        if (_replication is null)
        {
            if (now >= _election.At && MayStand)
            {
                Stand(_election.Canvass(Last, now), now);
            }
            else if (now >= _election.At && Counts)
            {
                _election.Withdraw();
                _election.Wait(now);
            }
            else if (now >= _election.At)
            {
                TellAll(_registration.Ask(now), now);
            }
        }
        else if (_replication.HasLostQuorum(now))
        {
            // CheckQuorum (thesis section 6.2): a leader without a majority steps down, so that its clients try another server.
            StepDown(now);
            _election.Withdraw();
        }
        else
        {
            _replication.BeatIfDue(now);
        }
    }

    private void StepDown(TimeSpan now)
    {
        if (_replication is not null)
        {
            _outbox.Add(new ConsensusEffect.SteppedDown(_replication.Ballot));
            _replication = null;
            _planner = null;
            _election.Wait(now);
        }
    }

    private void Stand(ConsensusMessage request, TimeSpan now)
    {
        foreach (var other in _quorum.Voters.Where(v => v != _rules.Self))
        {
            Tell(other, request);
        }

        Count(_rules.Self, now);
    }

    private void Count(NodeId voter, TimeSpan now)
    {
        bool elected = _election.Count(voter, _quorum);
        if (elected && Role == ConsensusRole.PreCandidate)
        {
            Stand(_election.Campaign(Last, now), now);
        }
        else if (elected)
        {
            Lead(now);
        }
    }

    private void Lead(TimeSpan now)
    {
        _election.Win();
        _outbox.Add(new ConsensusEffect.BecameCoordinator(Ballot));
        _replication = new Replication(_rules, _log, _quorum, Ballot, now, _outbox);
        _planner = new MembershipPlanner(_rules.Self, _log, _quorum, _replication);
        TrackMembers(now);
        _log.Append(Ballot, new Agreement.BallotOpened());
        _replication.SendAll();
    }

    /// <summary>To all others; who begins by it stands at once, for nobody else may know yet.</summary>
    private void TellAll(ConsensusMessage word, TimeSpan now)
    {
        foreach (var other in _rules.Others)
        {
            Tell(other, word);
        }

        if (MayStand)
        {
            Stand(_election.Canvass(Last, now), now);
        }
    }
}
