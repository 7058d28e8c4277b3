using DemoFl.Coordinator.Sessions;
using DemoFl.Identity;

namespace DemoFl.Relay.Access;

/// <summary>Decides whether a node may have the role that it claims: that of a site, or of a spare without data.</summary>
internal static class NodeRoles
{
    /// <summary>The refusal of a session's role, or null. Its identity is checked separately.</summary>
    public static TrustDecision? RefusalOf(Session session, ITrustPolicy trust)
    {
        string name = session.Credentials.Name;

        // Such nodes cost nothing to start, and a few of them could hold every slot.
        if (!session.HasData && !trust.VouchesForKeys)
        {
            return new TrustDecision.Refused(
                $"'{name}' has no data, and such a node must be authenticated. Start the server with --roster or --federation-key."
            );
        }

        // Owners and queries take the roles from the roster.
        var entry = (trust as RosterTrust)?.Roster.Find(name);
        if (!session.HasData && entry is { IsSite: true })
        {
            return new TrustDecision.Refused(
                $"The roster lists '{name}' as a site, and it has no data. "
                    + "End its line with ' #: spare', or list it under spares in the federation file."
            );
        }

        // As a party, it would get the model.
        if (session.HasData && entry is { IsSpare: true })
        {
            return new TrustDecision.Refused(
                $"The roster lists '{name}' as a spare. Start it with --no-data, or have it listed as a site."
            );
        }

        return null;
    }
}
