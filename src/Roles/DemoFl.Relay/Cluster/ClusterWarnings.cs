using DemoFl.Mesh.Links;
using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>Finds settings that endanger a healthy cluster. One thread calls <see cref="Update"/>, and any may read.</summary>
internal sealed class ClusterWarnings(ClusterSettings settings, PeerNetwork others, ClusterFollower follower)
{
    public static readonly Diagnostic MajorityStart = ServerCodes.MajorityStart.Of(
        "--begin-with-majority is still set after the first start, and can lose committed rounds after a disk failure; remove it."
    );

    private readonly bool _isRestart = follower.HasBegun;

    /// <summary>The servers that have announced this server's admin token.</summary>
    private readonly Dictionary<NodeId, string> _tokenHolders = [];

    /// <summary>The servers that had spoken to this one, but were unreachable at the last update.</summary>
    private (NodeId Id, string Name)[] _lost = [];

    public IReadOnlyList<Diagnostic> Current { get; private set; } = [];

    /// <summary>The latest announcement of each wanted server, including this one.</summary>
    public IEnumerable<(string Name, ServerView View)> Views =>
        from server in follower.Members.Current.Wanted
        let view = ViewOf(server.Id)
        where view is not null
        select (server.Name, view);

    /// <summary>Returns the warnings that are new.</summary>
    public IEnumerable<Diagnostic> Update()
    {
        var before = Current;
        var ofStart = settings.BeginsWithMajority && _isRestart ? MajorityStart : null;
        Diagnostic?[] found = [ofStart, OfRetention(), OfPrivacy(), OfAdminToken()];
        Current = [.. found.OfType<Diagnostic>()];
        return Current.ExceptBy(before.Select(known => known.Key), warning => warning.Key).Concat(OfMissedRemovals());
    }

    private ServerView? ViewOf(NodeId server) => server == settings.Self!.Id ? others.View : others.ViewOf(server);

    /// <summary>These are not kept in <see cref="Current"/>, because no server can see that the operator has acted.</summary>
    private IEnumerable<Diagnostic> OfMissedRemovals()
    {
        var members = follower.Members.Current.All.ToArray();

        // A server that returns with a new key keeps its name and its service.
        var removed = _lost.Where(lost => !members.Any(m => m.Id == lost.Id || m.Name == lost.Name));
        var unreachable = members.Where(m => others.ViewOf(m.Id) is not null && !others.Reaches(m.Id));
        _lost = [.. unreachable.Select(m => (m.Id, m.Name))];
        return removed.Select(server =>
            ServerCodes.RemovalMissed.Of(
                server.Name,
                $"{server.Name} was unreachable at its removal, and may never learn of it; disable its service."
            )
        );
    }

    private Diagnostic? OfRetention()
    {
        var limits = Views.ToLookup(server => server.View.KeptJobs, server => server.Name);
        var listed = limits.Select(limit => $"{(limit.Key == int.MaxValue ? "all" : $"{limit.Key}")} at {string.Join(" and ", limit)}");
        return limits.Count > 1
            ? ServerCodes.RetentionDiffers.Of(
                $"--keep-jobs differs ({string.Join(", ", listed)}), so a failover can delete results; give every server the same value."
            )
            : null;
    }

    private Diagnostic? OfPrivacy()
    {
        var servers = Views.ToLookup(server => server.View.PrivateJobs, server => server.Name);
        string text = $"--private-jobs is missing at {string.Join(" and ", servers[false])}; give it to every server, or to none.";
        return servers.Count > 1 ? ServerCodes.PrivacyDiffers.Of(text) : null;
    }

    private Diagnostic? OfAdminToken()
    {
        var members = follower.Members.Current.All.ToDictionary(server => server.Id, server => server.Name);
        foreach (var (server, name) in members)
        {
            if (others.ViewOf(server)?.AdminToken is { IsEmpty: false } token && token == others.View?.AdminToken)
            {
                _tokenHolders[server] = name;
            }
        }

        string removed = string.Join(", ", _tokenHolders.Where(holder => !members.ContainsKey(holder.Key)).Select(holder => holder.Value));
        return removed.Length > 0
            ? ServerCodes.AdminTokenExposed.Of(
                removed,
                $"the admin token is known to a removed server ({removed}); replace its file on every server, and restart each."
            )
            : null;
    }
}
