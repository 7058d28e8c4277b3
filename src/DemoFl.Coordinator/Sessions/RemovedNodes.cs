using System.Collections.Concurrent;
using DemoFl.Identity;

namespace DemoFl.Coordinator.Sessions;

/// <summary>Refuses the nodes that an operator has removed, for as long as the server runs, and leaves all others to another policy. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RemovedNodes(ITrustPolicy others) : ITrustPolicy
{
    private readonly ConcurrentDictionary<NodeId, bool> _removed = new();

    public bool VouchesForKeys => others.VouchesForKeys;

    /// <summary>Does not let this node in again.</summary>
    public void Add(NodeId node) => _removed[node] = true;

    public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now) => _removed.ContainsKey(new NodeId(Hash256.Of(claim.PublicKey.Span)))
        ? new TrustDecision.Refused("an operator has removed it until the server restarts")
        : others.Judge(claim, now);
}
