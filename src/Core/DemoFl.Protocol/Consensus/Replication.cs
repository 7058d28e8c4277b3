using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// A coordinator's work in one ballot: brings every follower's log to its own (section 5.3), and knows what a majority has and whether it still hears one.
/// </summary>
internal sealed class Replication
{
    private readonly ConsensusRules _rules;
    private readonly ReplicatedLog _log;
    private readonly Quorum _quorum;
    private readonly List<FollowerProgress> _followers = [];
    private readonly List<ConsensusEffect> _outbox;
    private TimeSpan _nextBeat;

    public Replication(ConsensusRules rules, ReplicatedLog log, Quorum quorum, Ballot ballot, TimeSpan now, List<ConsensusEffect> outbox)
    {
        (_rules, _log, _quorum, Ballot, _outbox) = (rules, log, quorum, ballot, outbox);
        _nextBeat = now + rules.Heartbeat;
    }

    /// <summary>In which it coordinates.</summary>
    public Ballot Ballot { get; }

    /// <summary>When something is due: a heartbeat, or the end of the coordinator's patience with a silent majority.</summary>
    public TimeSpan? Deadline => _followers.Count == 0 ? null : _nextBeat < QuorumEnds ? _nextBeat : QuorumEnds;

    /// <summary>
    /// When an election timeout will have passed since so many were last heard that they and the coordinator are a majority (CheckQuorum, thesis section 6.2).
    /// </summary>
    private TimeSpan QuorumEnds =>
        _quorum.Majority - (_quorum.HasSelf ? 1 : 0) is > 0 and var needed
            ? Voters.Select(f => f.Heard).OrderDescending().ElementAt(needed - 1) + _rules.ElectionTimeout
            : TimeSpan.MaxValue;

    private IEnumerable<FollowerProgress> Voters => _followers.Where(f => _quorum.Voters.Contains(f.Node));

    public bool HasLostQuorum(TimeSpan now) => now >= QuorumEnds;

    /// <summary>The highest index that a majority has saved. A coordinator that removes itself does not count (thesis 4.2.2).</summary>
    public long SavedByMajority =>
        Voters.Select(f => f.Acknowledged).Append(_quorum.HasSelf ? _log.Last.Index : 0).OrderDescending().ElementAt(_quorum.Majority - 1);

    /// <summary>The voter with the longest log.</summary>
    public NodeId Furthest => Voters.MaxBy(f => f.Acknowledged)!.Node;

    /// <summary>The followers that have acknowledged this index, and answered within an election timeout.</summary>
    public IEnumerable<NodeId> CaughtUp(long index, TimeSpan now) =>
        _followers.Where(f => f.Acknowledged >= index && now < f.Heard + _rules.ElectionTimeout).Select(f => f.Node);

    /// <summary>Replicates to these members from now on.</summary>
    public void Track(IEnumerable<NodeId> members, TimeSpan now)
    {
        NodeId[] others = [.. members.Where(m => m != _rules.Self)];
        _followers.RemoveAll(f => !others.Contains(f.Node));
        foreach (var node in others.Where(node => !Tracks(node)))
        {
            _followers.Add(new FollowerProgress(node, _log.Last.Index + 1, now));
        }
    }

    public bool Tracks(NodeId member) => _followers.Exists(f => f.Node == member);

    /// <summary>A sign of life to all, which also finds out what was lost on its way.</summary>
    public void BeatIfDue(TimeSpan now)
    {
        if (now >= _nextBeat)
        {
            _nextBeat = now + _rules.Heartbeat;
            Beat();
        }
    }

    public void Beat()
    {
        foreach (var follower in _followers)
        {
            if (!Send(follower))
            {
                Ask(follower, []);
            }
        }
    }

    /// <summary>What is new, to all that may be sent more.</summary>
    public void SendAll()
    {
        foreach (var follower in _followers)
        {
            Send(follower);
        }
    }

    /// <summary>Of this ballot.</summary>
    public void OnReply(NodeId from, ConsensusMessage reply, TimeSpan now)
    {
        var follower = Speaking(from, reply.Speaker);
        if (reply is not ConsensusMessage.Learned)
        {
            follower.Heard = now;
        }

        switch (reply)
        {
            case ConsensusMessage.AppendReply { Matches: false } m when follower.IsNews(m.Index):
                // At least one step back, whatever the hint: the search ends at the beginning at the latest.
                follower.SearchFrom(Math.Min(m.Index, _log.CouldAgreeUpTo(m.Hint) + 1));
                break;
            case ConsensusMessage.AppendReply { Matches: true } m when m.Index <= _log.Last.Index:
                follower.Matches(m.Index, isNew: false);
                break;
            case ConsensusMessage.InstallReply m when m.Index <= _log.Last.Index:
                follower.Matches(m.Index, isNew: false);
                break;
            case ConsensusMessage.Learned m when m.Index <= _log.Last.Index:
                follower.Matches(m.Index, isNew: true);
                break;
            default:
                return;
        }

        Send(follower);
    }

    /// <summary>The disk that is to be admitted now, once.</summary>
    public Agreement.DiskAdmitted? Admission(NodeId from)
    {
        var follower = _followers.First(f => f.Node == from);
        if (follower is not { IsNew: true, IsProposed: false, Disk: { } disk })
        {
            return null;
        }

        follower.IsProposed = true;
        return new Agreement.DiskAdmitted(from, disk);
    }

    /// <summary>
    /// What is known of the speaker: nothing, if it speaks from another disk than before. A late word from the lost one only has the next reply begin anew once more.
    /// </summary>
    private FollowerProgress Speaking(NodeId from, DiskId? disk)
    {
        int index = _followers.FindIndex(f => f.Node == from);
        var follower = _followers[index];
        if (follower.Disk is not null && follower.Disk != disk)
        {
            _followers[index] = follower = new FollowerProgress(from, _log.Last.Index + 1, follower.Heard);
        }

        follower.Disk = disk;
        return follower;
    }

    /// <summary>Whether anything was sent.</summary>
    private bool Send(FollowerProgress follower)
    {
        bool sent = false;
        while (follower.Next > _log.Snapshot.Last.Index && follower.Next <= _log.Last.Index && follower.MaySend(_rules.Limits.Unacknowledged))
        {
            var entries = _log.From(follower.Next, _rules.Limits.EntriesPerMessage);
            Ask(follower, entries);
            follower.Sent(entries[^1].Index);
            sent = true;
        }

        if (follower.Next <= _log.Snapshot.Last.Index && follower.MaySend(_rules.Limits.Unacknowledged))
        {
            Ask(follower, []);
            sent = true;
        }

        return sent;
    }

    private void Ask(FollowerProgress follower, ImmutableArray<LogEntry> entries)
    {
        if (follower.Next <= _log.Snapshot.Last.Index)
        {
            _outbox.Add(new ConsensusEffect.Send(follower.Node, new ConsensusMessage.InstallSnapshot(Ballot, _log.Snapshot)));
            follower.SentSnapshot();
            return;
        }

        var previous = new LogPosition(follower.Next - 1, _log.BallotAt(follower.Next - 1));
        _outbox.Add(new ConsensusEffect.Send(follower.Node, new ConsensusMessage.AppendRequest(Ballot, previous, entries, _log.Committed)));
    }
}
