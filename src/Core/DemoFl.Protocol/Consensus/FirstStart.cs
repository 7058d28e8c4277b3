namespace DemoFl.Protocol;

/// <summary>
/// Bootstraps a cluster that has no voters yet, by finding an instant at which all members were up with empty disks. No earlier commit can
/// have survived that instant, and a member that keeps its disk afterwards keeps all its promises.
/// </summary>
/// <remarks>
/// Members are polled twice; the second poll starts after all answered the first. A member that gives the same disk id in both had that
/// disk in between, and one that has not begun by the second had not begun in between.
/// </remarks>
internal sealed class FirstStart(ConsensusRules rules, DiskId disk, ulong entropy)
{
    private Dictionary<NodeId, DiskId> _before = [];
    private Dictionary<NodeId, DiskId> _answered = [];

    /// <summary>Matches replies to their poll. Starts at random, because a reply may predate this process.</summary>
    public ulong Number { get; private set; } = entropy;

    private int Needed => rules.BeginsWithMajority ? rules.Majority : rules.Members.Length;

    /// <summary>
    /// Handles a reply. The last one ends the poll: it returns the members' disks, or advances <see cref="Number"/> for another poll.
    /// </summary>
    public MemberDisks? Take(NodeId from, ConsensusMessage.Account m)
    {
        if (m.HasBegun)
        {
            // The cluster has already started, so wait for admission.
            AskAnew([]);
        }
        else if (m.Number == Number && m.Speaker is { } theirs)
        {
            _answered[from] = theirs;
            return _answered.Count == rules.Others.Length ? Conclude() : null;
        }

        return null;
    }

    /// <summary>Ends the poll with the replies so far, if there are enough.</summary>
    public MemberDisks? Settle() => _answered.Count + 1 >= Needed ? Conclude() : null;

    private MemberDisks? Conclude()
    {
        var there = _answered.Where(a => _before.TryGetValue(a.Key, out var earlier) && earlier == a.Value).ToArray();
        if (there.Length + 1 >= Needed)
        {
            return MemberDisks.Of([.. there, new(rules.Self, disk)]);
        }

        AskAnew(_answered);
        return null;
    }

    private void AskAnew(Dictionary<NodeId, DiskId> before)
    {
        _before = before;
        _answered = [];
        Number = unchecked(Number + 1);
    }
}
