using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Jobs;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;

namespace DemoFl.Hosting;

/// <summary>The file of <c>--cluster</c>, a peers file or a signed roster, followed while the server runs. One call at a time.</summary>
internal sealed class ServerListFile
{
    private readonly string _path;

    /// <summary>The newest roster; null with a peers file.</summary>
    private readonly RosterStore? _rosters;
    private (DateTime Written, long Length) _seen;
    private PeerList _list;
    private string? _error;

    private ServerListFile(string path, ServerSettings server)
    {
        _path = path;
        _seen = StampOf(path);
        if (SignedAt(path) is not { } roster)
        {
            _list = PeersFile.Read(path);
            return;
        }

        // The server's own store also receives the versions that are published or relayed.
        _rosters =
            server.Trust is RosterTrust { Store: { } store } && IsSameFederation(store.Current, roster)
                ? store
                : new RosterStore(roster, null);
        _rosters.Offer(roster);

        // A server that the newest version lacks may still vote, and starts from its own file.
        _list = ListOf(_rosters.Current.Content.Members.Find(server.Key.PublicKey.Span) is null ? roster : _rosters.Current);
    }

    /// <summary>The settings of a cluster's server with this list.</summary>
    /// <exception cref="SettingsException">The peers file is wrong.</exception>
    /// <exception cref="IdentityFileException">The signed roster is wrong.</exception>
    public static ClusterSettings Follow(string path, ServerSettings server)
    {
        var file = new ServerListFile(path, server);
        return new ClusterSettings
        {
            Server = server,
            Servers = file._list,
            Newest = file.Newest,
            FollowsRoster = file._rosters is not null,
            HasChangedList = file._rosters?.Current.Content.HasChangedCluster ?? file._list.Version > 1,
        };
    }

    /// <summary>A file that cannot be opened is left to <see cref="PeersFile"/>, which says why.</summary>
    private static SignedRoster? SignedAt(string path) => File.Exists(path) ? SignedRoster.LoadIfSigned(path) : null;

    private static bool IsSameFederation(SignedRoster one, SignedRoster other) =>
        one.Content.Federation == other.Content.Federation && one.Organiser.Span.SequenceEqual(other.Organiser.Span);

    /// <summary>The roster's servers that have an address for the other servers.</summary>
    private static PeerList ListOf(SignedRoster roster)
    {
        var servers =
            from server in roster.Content.Servers
            where server.PeerUrl is not null
            select new Peer(server.Name, server.PeerUrl!, roster.Content.Members.Find(server.Name)!.PublicKey);
        return new PeerList(roster.Content.Federation, [.. servers]) { Version = (ulong)roster.Version };
    }

    private static (DateTime, long) StampOf(string path)
    {
        // Kubernetes updates a mounted file by moving a link.
        var file = new FileInfo(path);
        file = (file.Exists ? file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo : null) ?? file;
        return file.Exists ? (file.LastWriteTimeUtc, file.Length) : default;
    }

    /// <inheritdoc cref="ClusterSettings.Newest"/>
    private PeerList Newest()
    {
        try
        {
            if (StampOf(_path) is var stamp && stamp != _seen)
            {
                _seen = stamp;
                _error = Read();
            }
        }
        catch (Exception e)
            when (e is SettingsException or IdentityFileException or CliException or IOException or UnauthorizedAccessException)
        {
            _error = e.Message.ReplaceLineEndings(" ");
        }

        if (_rosters?.Current is { } roster && (ulong)roster.Version > _list.Version)
        {
            _list = ListOf(roster);
            _error = null;
        }

        return _error is null ? _list : throw new InvalidDataException(_error);
    }

    /// <summary>Takes the changed file, and returns the reason that it is refused, or null.</summary>
    private string? Read()
    {
        var roster = SignedAt(_path);
        if ((roster is null) != (_rosters is null))
        {
            return $"{_path} has changed between a peers file and a signed roster. Restart the server to use it.";
        }

        if (roster is not null)
        {
            return _rosters!.Offer(roster);
        }

        _list = PeersFile.Read(_path);
        return null;
    }
}
