using DemoFl.Institution;
using DemoFl.Mesh.Links;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Relay.Cluster;

/// <summary>Decides whether a server list may become the cluster's target, and explains to operators what a change waits for.</summary>
internal sealed class MembershipRules(NodeId self, PeerNetwork others)
{
    /// <summary>The target for a list. Its content also describes the voters that are to leave.</summary>
    public static MembershipTarget TargetOf(PeerList list, IEnumerable<Peer> voters)
    {
        var described = list with { Members = [.. list.Members.UnionBy(voters, m => m.Id)] };
        return new MembershipTarget(list.Version, new(list.Members.Select(m => m.Id)), new(described.ToWire().ToByteArray()));
    }

    /// <summary>The reason that a newer list cannot be proposed now, or null.</summary>
    /// <param name="list">The list.</param>
    /// <param name="voters">The voters of the latest configuration.</param>
    public string? ObjectionTo(PeerList list, IReadOnlyList<Peer> voters)
    {
        bool Stays(Peer voter) => list.Members.Any(m => m.Id == voter.Id);
        if (!voters.Any(Stays))
        {
            // Servers that are all new would bootstrap a second cluster.
            return "it keeps none of the current servers. Replace them in two steps, each with a list of its own";
        }

        if (
            list.Members.Length + voters.Count(v => !Stays(v)) > ConsensusRules.MaxMembers
            || TargetOf(list, voters).Content.Count > Configurations.MaxContentBytes
        )
        {
            return $"old and new servers together exceed {ConsensusRules.MaxMembers}, or their addresses are too long. Change fewer";
        }

        return null;
    }

    /// <summary>The next step of a committed change, or null if there is none.</summary>
    public string? ProgressOf(CommittedServers committed)
    {
        var unreachable = committed.Joining.Where(m => m.Id != self && !others.Reaches(m.Id));
        string[] absent = [.. unreachable.Select(m => m.Name)];
        if (absent.Length > 0)
        {
            return $"{string.Join(", ", absent)} cannot be reached. Start each new server with this list and a new folder";
        }

        if (committed.Joining.FirstOrDefault() is { } joining)
        {
            return $"{joining.Name} is copying the log and its files, and votes afterwards";
        }

        return committed.Leaving.FirstOrDefault() is { } leaving
            ? $"{leaving.Name} is removed once a majority of the remaining servers is reachable and has all files"
            : null;
    }
}
