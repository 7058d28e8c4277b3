namespace DemoFl.Protocol;

/// <summary>
/// Chooses a coordinator's next configuration, for one Raft term. A target is committed first, so that a successor resumes the change. Then
/// its new members are added, and the others removed, one at a time: any majorities of two successive configurations overlap (thesis 4.1).
/// </summary>
internal sealed class MembershipPlanner(NodeId self, ReplicatedLog log, Quorum quorum, Replication replication)
{
    /// <summary>The commit index at the previous call. A member that has reached it keeps up with the log (thesis 4.2.1).</summary>
    private long _goal = long.MaxValue;

    /// <summary>The configuration to append now, or null.</summary>
    public Configuration? Next(ConsensusInput.Steer input, TimeSpan now)
    {
        long goal = _goal;
        _goal = log.Committed;

        // Without an entry of its own term, a predecessor's uncommitted change may still return, and differ from this one by two voters.
        if (log.IsReconfiguring || log.BallotAt(log.Committed) != replication.Ballot || !input.HaveFiles.Contains(self))
        {
            return null;
        }

        var ready = replication.CaughtUp(Math.Max(goal, log.ConfigurationIndex), now).Append(self).Intersect(input.HaveFiles).ToHashSet();

        // A configuration without a ready majority would stall the log.
        return Candidates(input.Target, ready).FirstOrDefault(c => c.Voters.Count(ready.Contains) >= Quorum.MajorityOf(c.Voters.Count));
    }

    /// <summary>
    /// A wanted voter with the whole log, if this coordinator is not wanted; otherwise null. It hands over without waiting for its removal,
    /// because nodes stop trusting a server as soon as their roster lacks it.
    /// </summary>
    public NodeId? Successor(TimeSpan now)
    {
        if (log.Configuration is not { Target.Members: var wanted } || wanted.Contains(self) || log.IsReconfiguring)
        {
            return null;
        }

        var upToDate = replication.CaughtUp(log.Last.Index, now).Intersect(quorum.Voters);
        return upToDate.Intersect(wanted).Cast<NodeId?>().FirstOrDefault();
    }

    private IEnumerable<Configuration> Candidates(MembershipTarget? offered, HashSet<NodeId> ready)
    {
        var current = log.Configuration;
        var voters = quorum.Voters;
        long number = (current?.Number ?? 0) + 1;
        if (offered is not null && offered.Version > (current?.Target.Version ?? 0))
        {
            return [new Configuration(number, new(voters), offered)];
        }

        if (current?.Target is not { } target)
        {
            return [];
        }

        // Additions come first, so that a replacement never lowers the number of copies.
        var joining = target.Members.Except(voters).ToArray();
        if (joining.Length > 0)
        {
            return joining.Where(ready.Contains).Select(member => WithVoters(voters.Append(member)));
        }

        // Failed members leave first, the coordinator last.
        var leaving = voters.Except(target.Members).OrderBy(member => (member == self, ready.Contains(member)));
        return leaving.Select(member => WithVoters(voters.Where(voter => voter != member)));

        Configuration WithVoters(IEnumerable<NodeId> next) => new(number, new(next), target);
    }
}
