namespace DemoFl.Protocol;

/// <summary>The voters of the latest configuration in a member's log, committed or not (thesis section 4.1).</summary>
internal sealed class Quorum(ConsensusRules rules, ReplicatedLog log)
{
    private readonly IReadOnlyList<NodeId> _founders = rules.Members;

    public IReadOnlyList<NodeId> Voters => log.Configuration is { } latest ? latest.Voters : _founders;

    public int Majority => MajorityOf(Voters.Count);

    /// <summary>False on a learner, and on a member that is being removed.</summary>
    public bool HasSelf => Voters.Contains(rules.Self);

    public static int MajorityOf(int voters) => (voters / 2) + 1;

    /// <summary>Whether these distinct members include a majority of the voters.</summary>
    public bool IsMetBy(IEnumerable<NodeId> members) => members.Count(Voters.Contains) >= Majority;
}
