using System.Collections.Concurrent;
using DemoFl.Identity;
using DemoFl.Relay.Access;
using DemoFl.Relay.Services;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// State replicated alongside the journal, so that the coordinator after a failover admits neither a removed node nor a different key under
/// a known name. Thread-safe.
/// </summary>
/// <param name="settings">The trust policy and join tokens that admissions update.</param>
/// <param name="agree">Proposes a log entry and completes when it is committed; null on a standalone service.</param>
/// <param name="accessTokens">This server's copy of the named tokens.</param>
internal sealed class ReplicatedFacts(ServerSettings settings, Func<ClusterNote, Task>? agree, TokenStore accessTokens)
{
    /// <summary>
    /// Bounded because an attacker can invent names freely, and all admissions must fit in one log snapshot
    /// (<see cref="WireLimits.MaxSnapshotContent"/>).
    /// </summary>
    public const int MaxAdmissions = 4096;

    private readonly ConcurrentDictionary<NodeId, bool> _removed = new();
    private readonly ConcurrentDictionary<string, Admission> _admitted = new(StringComparer.Ordinal);

    /// <summary>Whether the run is paused, so that no new round opens.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>Nodes that an operator removed.</summary>
    public IEnumerable<NodeId> Removed => _removed.Keys;

    /// <summary>
    /// Replicates a new admission: name and key under trust on first use, and the join token's hash. Returns the reason for a rejection, or
    /// null.
    /// </summary>
    /// <exception cref="OperationCanceledException">This server is no longer the coordinator.</exception>
    public async Task<JoinRefusal?> AdmitAsync(Credentials node, string token)
    {
        if (agree is null || (settings.Tokens is null && settings.Trust is not FirstUseTrust))
        {
            return null;
        }

        var admission = new Admission
        {
            Name = node.Name,
            PublicKey = Field.Of(node.PublicKey),
            TokenHash = settings.Tokens is null ? "" : JoinTokens.HashOf(token),
        };
        bool isKnown = _admitted.TryGetValue(node.Name, out var known);
        if (isKnown && known!.Equals(admission))
        {
            return null;
        }

        if (!isKnown && _admitted.Count >= MaxAdmissions)
        {
            return new JoinRefusal(
                "NODES_FULL",
                $"{MaxAdmissions} nodes have joined by token or trust on first use, the limit for a cluster; "
                    + "admit nodes by a roster or a federation key"
            );
        }

        await agree(new ClusterNote { Fact = new RunFact { Admission = admission } });
        return null;
    }

    /// <summary>Replicates a pause or resume.</summary>
    public Task HoldAsync(bool hold) => KeepAsync(new RunFact { Held = hold });

    /// <summary>Replicates the removal of a node.</summary>
    public Task RemoveAsync(NodeId node) => KeepAsync(new RunFact { Removed = Field.Of(node) });

    /// <summary>Clears the previous run's pause and removals. Admissions are kept.</summary>
    public void Forget()
    {
        IsHeld = false;
        _removed.Clear();
    }

    /// <summary>Applies the committed list of named tokens.</summary>
    public void Take(IReadOnlyList<AccessToken> tokens) => accessTokens.Replace(tokens);

    /// <summary>Applies a committed fact.</summary>
    public void Take(RunFact fact)
    {
        switch (fact.FactCase)
        {
            case RunFact.FactOneofCase.Removed:
                _removed[Field.Node(fact.Removed, "removed")] = true;
                break;
            case RunFact.FactOneofCase.Held:
                IsHeld = fact.Held;
                break;
            case RunFact.FactOneofCase.Admission:
                Take(fact.Admission);
                break;
        }
    }

    private Task KeepAsync(RunFact fact) => agree?.Invoke(new ClusterNote { Fact = fact }) ?? Task.Run(() => Take(fact));

    private void Take(Admission admission)
    {
        _admitted[admission.Name] = admission;
        (settings.Trust as FirstUseTrust)?.Adopt(new RosterEntry(admission.Name, admission.PublicKey.Memory));
        if (admission.TokenHash.Length > 0)
        {
            settings.Tokens?.Adopt(admission.TokenHash, IdentityPublicKey.IdOf(admission.PublicKey.Span));
        }
    }
}
