using DemoFl.Mesh.Links;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Makes each server's admin token valid on all servers. Its hash is logged only if the tokens differ, so that a token which all
/// servers had ends with their restart, even if one of them is down. Thread-safe.
/// </summary>
internal sealed class SharedAdminTokens(ClusterSettings settings, ClusterMembers members, PeerNetwork others, ClusterFollower follower)
{
    private readonly NodeId _self = settings.Self!.Id;

    /// <summary>The hash of this server's token; empty without one.</summary>
    public ByteString Own { get; } = Field.Of(settings.Server.AdminToken?.Sha256 ?? default);

    /// <summary>The committed hashes of the other servers that are still wanted.</summary>
    public IEnumerable<ByteString> Accepted =>
        from server in members.Current.Wanted
        where server.Id != _self
        let hash = CommittedOf(server.Id)
        where hash is { IsEmpty: false }
        select hash;

    /// <summary>Whether another server has announced this hash, whether or not it is committed.</summary>
    public bool IsAnnounced(ByteString hash)
    {
        var peers = members.Current.Wanted.Where(server => server.Id != _self);
        return peers.Any(peer => others.ViewOf(peer.Id)?.AdminToken == hash);
    }

    /// <summary>The entry that a coordinator should propose now, or null.</summary>
    public ClusterNote? Change() => Wanted() is { } tokens ? new ClusterNote { AdminTokens = tokens } : null;

    /// <summary>The tokens that should be committed; null if they are.</summary>
    private AdminTokens? Wanted()
    {
        List<ServerToken> known = [];
        foreach (var server in members.Current.Wanted)
        {
            var hash = server.Id == _self ? Own : AnnouncedBy(server.Id) ?? CommittedOf(server.Id);
            if (hash is { IsEmpty: false })
            {
                known.Add(new ServerToken { Server = Field.Of(server.Id), Sha256 = hash });
            }
        }

        bool differ = known.DistinctBy(t => t.Sha256).Count() > 1;
        var wanted = new AdminTokens { Tokens = { differ ? known.OrderBy(t => t.Server.ToBase64(), StringComparer.Ordinal) : [] } };
        return wanted.Equals(follower.AdminTokens) ? null : wanted;
    }

    private ByteString? AnnouncedBy(NodeId server) =>
        others.Reaches(server) && others.ViewOf(server)?.AdminToken is { Length: 0 or Hash256.Size } hash ? hash : null;

    private ByteString? CommittedOf(NodeId server) => follower.AdminTokens.Tokens.FirstOrDefault(t => t.Server == Field.Of(server))?.Sha256;
}
