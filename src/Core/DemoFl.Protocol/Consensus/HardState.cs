namespace DemoFl.Protocol;

/// <summary>What an institution must never forget between two elections (figure 2, persistent state).</summary>
/// <param name="Ballot">The highest it has seen.</param>
/// <param name="Vote">Whom it voted for in it, or null.</param>
internal readonly record struct HardState(Ballot Ballot, NodeId? Vote)
{
    /// <summary>
    /// Whose disks are known to have been there before anything was agreed, or admitted since; null for nobody's. A member counts from when its own disk is among them.
    /// </summary>
    public MemberDisks? Disks { get; init; }
}
