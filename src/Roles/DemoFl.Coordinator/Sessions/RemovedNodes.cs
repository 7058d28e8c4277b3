using System.Collections.Concurrent;
using DemoFl.Identity;

namespace DemoFl.Coordinator.Sessions;

/// <summary>Refuses the nodes that an operator has removed, for as long as the server runs, and leaves all others to another policy. Thread-safe.</summary>
internal sealed class RemovedNodes(ITrustPolicy others) : ITrustPolicy
{
    private const string Reason = "an operator has removed it until the server restarts";

    private readonly ConcurrentDictionary<NodeId, bool> _removed = new();

    /// <summary>The names of removed nodes, until a node with another key is admitted under that name.</summary>
    private readonly ConcurrentDictionary<string, bool> _names = new();

    public bool VouchesForKeys => others.VouchesForKeys;

    public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
    {
        if (_removed.ContainsKey(new NodeId(Hash256.Of(claim.PublicKey.Span))))
        {
            return new TrustDecision.Refused(Reason);
        }

        var decision = others.Judge(claim, now);
        if (decision is not TrustDecision.Refused)
        {
            _names.TryRemove(claim.Name, out _);
        }

        return decision;
    }

    /// <summary>Does not let this node in again, and remembers its name for <see cref="ReasonFor"/>.</summary>
    internal void Add(NodeId node, string name)
    {
        if (_removed.TryAdd(node, true))
        {
            _names[name] = true;
        }
    }

    /// <summary>The explanation of a removed site's absence; null for any other site.</summary>
    internal string? ReasonFor(string name) => _names.ContainsKey(name) ? Reason : null;
}
