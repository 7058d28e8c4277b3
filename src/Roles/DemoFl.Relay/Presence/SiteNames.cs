using DemoFl.Identity;

namespace DemoFl.Relay.Presence;

/// <summary>Names a run's sites, including those that have not connected since it was resumed. Thread-safe.</summary>
/// <param name="contacts">The sites that have asked to join the run.</param>
/// <param name="stored">The journal's record of the parties, or null.</param>
/// <param name="trust">The server's roster or pinned keys.</param>
internal sealed class SiteNames(IReadOnlyDictionary<NodeId, string> contacts, PartyRecord? stored, ITrustPolicy trust) : IPartyNames
{
    /// <summary>The parties that the journal had when the run was resumed.</summary>
    public IEnumerable<string> Recorded => stored?.Parties.Select(party => party.Name) ?? [];

    private Roster? Known => (trust as RosterTrust)?.Roster ?? (trust as FirstUseTrust)?.Pins;

    /// <summary>The node's name, or else its short id.</summary>
    public string Of(NodeId node) => NameOf(node) ?? node.ToString();

    public string? NameOf(NodeId party)
    {
        string? ofRun = contacts.GetValueOrDefault(party) ?? stored?.Parties.FirstOrDefault(member => member.Node == party)?.Name;
        return ofRun ?? Known?.Entries.FirstOrDefault(entry => IdOf(entry) == party)?.Name;
    }

    public NodeId? IdOf(string name)
    {
        if (Known?.Find(name) is { IsServer: false } listed)
        {
            return IdOf(listed);
        }

        foreach (var (node, contactName) in contacts)
        {
            if (contactName == name)
            {
                return node;
            }
        }

        return stored?.Parties.FirstOrDefault(member => member.Name == name)?.Node;
    }

    private static NodeId IdOf(RosterEntry entry) => new(Hash256.Of(entry.PublicKey.Span));
}
