namespace DemoFl.Mesh.Consensus;

/// <summary>A Raft member's status. Immutable.</summary>
/// <param name="Coordinator">
/// The coordinator: this member while it reaches a majority, or a peer while its messages arrive; null if unknown.
/// </param>
/// <param name="Counts">Whether it is a voting member.</param>
/// <param name="Agreed">Index of its last applied entry.</param>
internal sealed record MemberStanding(NodeId? Coordinator, bool Counts, long Agreed);
