using System.Collections.Concurrent;
using DemoFl.Identity;
using DemoFl.Wire;

namespace DemoFl.Node.Sealing;

/// <summary>
/// Remembers a trust policy's decisions about the peers of one session, to notice when a new roster reverses one. Thread-safe.
/// </summary>
internal sealed class PeerVerdicts(ITrustPolicy trust) : ITrustPolicy
{
    private readonly ConcurrentDictionary<string, IdentityClaim> _strangers = new();
    private volatile bool _hasStrangers;

    public bool VouchesForKeys => trust.VouchesForKeys;

    public bool HasStrangers => _hasStrangers;

    /// <summary>The names of the refused peers, sorted.</summary>
    public IEnumerable<string> Strangers => _strangers.Keys.Order(StringComparer.Ordinal);

    public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
    {
        var decision = trust.Judge(claim, now);
        if (
            decision is TrustDecision.Refused
            && trust is RosterTrust
            && NodeName.IsValid(claim.Name)
            && _strangers.Count < RosterMessages.MaxStrangers
        )
        {
            _strangers[claim.Name] = claim;
            _hasStrangers = true;
        }

        return decision;
    }

    /// <summary>Whether a refused peer would be trusted now.</summary>
    public bool TrustsAStranger(DateTimeOffset now) => _strangers.Values.Any(claim => trust.Judge(claim, now) is TrustDecision.Trusted);

    /// <summary>Whether the signed roster has revoked the key of one of a round's leaders or parties.</summary>
    public bool HasRemoved(LeaderSet? leaders, IEnumerable<NodeId> parties)
    {
        if (trust is not RosterTrust { Store.Current.Content.Revoked: [_, ..] revokedKeys })
        {
            return false;
        }

        var revoked = revokedKeys.Select(key => new NodeId(Hash256.Of(key.Span)));
        var seated = leaders?.Seats.Select(seat => seat.Holder) ?? [];
        return parties.Concat(seated).Intersect(revoked).Any();
    }
}
