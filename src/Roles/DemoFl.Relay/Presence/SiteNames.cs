using DemoFl.Identity;

namespace DemoFl.Relay.Presence;

/// <summary>Names a run's sites, including those that have not connected since it was resumed. Thread-safe.</summary>
/// <param name="contacts">The sites that have asked to join the run.</param>
/// <param name="stored">The journal's record of the parties, or null.</param>
/// <param name="trust">The server's roster or pinned keys.</param>
internal sealed class SiteNames(IReadOnlyDictionary<NodeId, string> contacts, PartyRecord? stored, ITrustPolicy trust)
{
    /// <summary>The parties that the journal had when the run was resumed.</summary>
    public IEnumerable<string> Recorded => stored?.Parties.Select(party => party.Name) ?? [];

    /// <summary>The node's name, or else its short id.</summary>
    public string Of(NodeId node) =>
        contacts.GetValueOrDefault(node)
        ?? stored?.Parties.FirstOrDefault(party => party.Node == node)?.Name
        ?? Listed(node)?.Name
        ?? node.ToString();

    private RosterEntry? Listed(NodeId node)
    {
        var known = (trust as RosterTrust)?.Roster ?? (trust as FirstUseTrust)?.Pins;
        return known?.Entries.FirstOrDefault(entry => Hash256.Of(entry.PublicKey.Span) == node.Value);
    }
}
