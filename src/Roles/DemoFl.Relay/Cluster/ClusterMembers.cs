using System.Collections;
using System.Collections.Immutable;
using DemoFl.Institution;

namespace DemoFl.Relay.Cluster;

/// <summary>The committed membership of a cluster, with the servers' names. Thread-safe.</summary>
internal sealed class ClusterMembers
{
    /// <summary>Every server that this process has known, including those that have left.</summary>
    private volatile ImmutableList<Peer> _known;

    public ClusterMembers(PeerList listed)
    {
        _known = [.. listed.Members];
        Current = CommittedServers.Of(listed);
        Keys = new KeyList(this);
    }

    public CommittedServers Current { get; set; }

    /// <summary>The keys of all known servers. The list grows, because a node may show the signature of any past coordinator.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Keys { get; }

    public string NameOf(NodeId server) => _known.Find(m => m.Id == server)?.Name ?? $"{server}";

    /// <summary>Remembers servers; one call at a time.</summary>
    public void Learn(IEnumerable<Peer> servers)
    {
        var unknown = servers.ExceptBy(_known.Select(m => m.Id), m => m.Id);
        _known = _known.AddRange(unknown);
    }

    private sealed class KeyList(ClusterMembers members) : IReadOnlyList<ReadOnlyMemory<byte>>
    {
        public int Count => members._known.Count;

        public ReadOnlyMemory<byte> this[int index] => members._known[index].PublicKey;

        public IEnumerator<ReadOnlyMemory<byte>> GetEnumerator() => members._known.Select(m => m.PublicKey).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}

/// <summary>One committed membership.</summary>
/// <param name="Version">The version of the server list that the cluster has, or is moving to.</param>
/// <param name="Voters">The servers that form majorities.</param>
/// <param name="Wanted">The servers of that list.</param>
internal sealed record CommittedServers(ulong Version, IReadOnlyList<Peer> Voters, IReadOnlyList<Peer> Wanted)
{
    public IEnumerable<Peer> All => Voters.UnionBy(Wanted, m => m.Id);

    public IEnumerable<Peer> Joining => Wanted.ExceptBy(Voters.Select(m => m.Id), m => m.Id);

    public IEnumerable<Peer> Leaving => Voters.ExceptBy(Wanted.Select(m => m.Id), m => m.Id);

    public static CommittedServers Of(PeerList founders) => new(founders.Version, founders.Members, founders.Members);

    public static CommittedServers Of(Configuration configuration)
    {
        var servers = ServerLists.ServersOf(configuration);
        var wanted = configuration.Target.Members;

        // A replacement often takes over the name.
        Peer Distinguished(Peer server) =>
            !wanted.Contains(server.Id) && servers.Count(m => m.Name == server.Name) > 1
                ? server with
                {
                    Name = $"{server.Name} (old key)",
                }
                : server;

        var voters = servers.Where(m => configuration.Voters.Contains(m.Id)).Select(Distinguished);
        var listed = servers.Where(m => wanted.Contains(m.Id));
        return new CommittedServers(configuration.Target.Version, [.. voters], [.. listed]);
    }
}
