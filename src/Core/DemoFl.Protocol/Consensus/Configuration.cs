namespace DemoFl.Protocol;

/// <summary>
/// A cluster's membership (Ongaro's thesis, chapter 4). It takes effect on a member as soon as it is in that member's log. Before the first
/// one, the voters are <see cref="ConsensusRules.Members"/>.
/// </summary>
/// <param name="Number">Counts the configurations in the log, from 1.</param>
/// <param name="Voters">The members that form majorities.</param>
/// <param name="Target">The membership that the voters are moving to, or have reached.</param>
internal sealed record Configuration(long Number, ValueList<NodeId> Voters, MembershipTarget Target)
{
    /// <summary>The voters, and the learners that are to become voters. The coordinator replicates to all of them.</summary>
    public IEnumerable<NodeId> All => Voters.Union(Target.Members);
}

/// <summary>The membership that operators want.</summary>
/// <param name="Version">Only a higher version replaces a target, so a coordinator with a stale one cannot undo a change.</param>
/// <param name="Members">The wanted voters.</param>
/// <param name="Content">The hosts' description of the members, such as keys and addresses.</param>
internal sealed record MembershipTarget(ulong Version, ValueList<NodeId> Members, ValueList<byte> Content);
