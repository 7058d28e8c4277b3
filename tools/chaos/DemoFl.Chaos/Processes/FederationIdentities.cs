using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Chaos.Processes;

/// <summary>Keys and roster of a federation, made before its processes, and the ids that go with names.</summary>
internal sealed class FederationIdentities
{
    private readonly Dictionary<string, string> _names = [];
    private readonly string _folder;
    private Roster? _everybody;

    private FederationIdentities(string folder) => _folder = folder;

    public string KeyFolder => Path.Combine(_folder, "keys");

    public string RosterFile => Path.Combine(_folder, "roster.txt");

    public static FederationIdentities Make(
        string folder, IEnumerable<string> nodes, IEnumerable<string> servers, IReadOnlyList<string> spares)
    {
        var identities = new FederationIdentities(folder);
        Directory.CreateDirectory(identities.KeyFolder);
        var roster = Roster.Empty;
        foreach (string name in servers)
        {
            using var key = IdentityKey.LoadOrCreate(identities.KeyFileOfServer(name));
            roster = roster.With(new RosterEntry(name, key.PublicKey, IsServer: true));
        }

        foreach (string name in nodes.Concat(spares))
        {
            using var key = IdentityKey.LoadOrCreate(Path.Combine(identities.KeyFolder, $"{name}.key"));
            roster = roster.With(new RosterEntry(name, key.PublicKey) { IsSpare = spares.Contains(name) });
            identities._names[new NodeId(Hash256.Of(key.PublicKey.Span)).ToString()] = name;
        }

        roster.Save(identities.RosterFile);
        return identities;
    }

    /// <summary>Writes the roster anew, with all servers and of the nodes these alone.</summary>
    public void Admit(IReadOnlyCollection<string> nodes)
    {
        _everybody ??= Roster.Load(RosterFile);
        _everybody.Entries.Where(e => e.IsServer || nodes.Contains(e.Name)).Aggregate(Roster.Empty, (roster, entry) => roster.With(entry)).Save(RosterFile);
    }

    public string KeyFileOfServer(string name) => Path.Combine(_folder, $"{name}.key");

    /// <summary>A node's or server's public key as peers files have it.</summary>
    public string PublicKeyOf(string name) => Convert.ToBase64String((_everybody ?? Roster.Load(RosterFile)).Find(name)!.PublicKey.Span);

    /// <summary>A node's or server's id.</summary>
    public NodeId IdOf(string name) => new(Hash256.Of((_everybody ?? Roster.Load(RosterFile)).Find(name)!.PublicKey.Span));

    public string NameOf(string id) => _names.GetValueOrDefault(id, id);
}
