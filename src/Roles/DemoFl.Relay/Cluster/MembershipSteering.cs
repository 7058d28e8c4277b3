using System.Globalization;
using System.Text;
using DemoFl.Institution;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Members;
using DemoFl.Storage;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Keeps a server's links in step with the membership in its log, and lets a coordinator move that membership to the newest server list.
/// One call at a time; the properties are readable from any thread.
/// </summary>
internal sealed class MembershipSteering(
    ClusterSettings settings,
    ClusterOrigin origin,
    ClusterMembers members,
    PeerHost host,
    ConsensusLoop loop,
    IClusterObserver observer
)
{
    private readonly NodeId _self = settings.Self!.Id;
    private readonly MembershipRules _rules = new(settings.Self!.Id, host.Others);
    private readonly Removal _removal = new(Path.Combine(settings.Server.Folder, "cluster", "removed"));
    private PeerList _listed = settings.Servers;
    private string? _listError;

    /// <summary>The newest version of its own list that has named this server.</summary>
    private ulong _listedIn = settings.Servers.Version;
    private (Configuration? Configuration, PeerList Founders)? _shown;

    /// <summary>The reason that a server list is not followed, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>The current step of a change, or null.</summary>
    public string? Progress { get; private set; }

    /// <summary>Whether the committed membership has dropped this server.</summary>
    public bool IsRemoved { get; private set; }

    private PeerNetwork Others => host.Others;

    /// <summary>Reads the list and the log again, and changes the links. Returns the target that may be proposed, or null.</summary>
    public MembershipTarget? Update()
    {
        Reload();
        var (committed, latest, _) = loop.Membership;
        Show(committed);
        var current = members.Current;
        var pending = latest is null || ReferenceEquals(latest, committed) ? current : CommittedServers.Of(latest);

        // A server that lags may not know the coordinator's key yet, and learns it from any peer that is ahead.
        var views = Others.Peers.Select(p => Others.ViewOf(p.Id)).OfType<ServerView>().ToArray();
        ulong committedNumber = (ulong)(committed?.Number ?? 0);
        var laterViews = views.Where(view => view.Configuration?.Number > committedNumber);
        var ahead = laterViews.SelectMany(ServersIn).ToArray();
        Connect([.. current.All, .. pending.All, .. ahead, .. _listed.Version > current.Version ? _listed.Members : []]);
        IsRemoved = IsDroppedBy([View(), .. views]);

        // Until the servers first change, a version that changes only sites or people needs no log entry.
        var newest = Newest(views, pending.Version);
        newest =
            latest is null && newest?.Members.Select(Addressed).ToHashSet().SetEquals(current.Wanted.Select(Addressed)) == true
                ? null
                : newest;
        string? objection = newest is null ? null : _rules.ObjectionTo(newest, pending.Voters);
        Problem = objection is null ? AnyListProblem() : $"Version {newest!.Version} of the server list waits: {objection}.";
        string? step = _rules.ProgressOf(current);
        Progress = step is null ? null : $"The servers are changing to version {current.Version} of their list: {step}.";
        return newest is null || objection is not null ? null : MembershipRules.TargetOf(newest, pending.Voters);
    }

    /// <inheritdoc cref="ClusterOrigin.FollowAsync"/>
    public Task UpdateFoundersAsync() => origin.FollowAsync(_listed);

    /// <summary>This server's part of the view that it sends to its peers.</summary>
    public ServerView View() =>
        new()
        {
            Configuration = loop.Membership.Latest is { } latest ? Configurations.ToWire(latest) : null,
            Listed = !settings.FollowsRoster && _listed.Version > members.Current.Version ? _listed.ToWire() : null,
            Version = _shown?.Configuration is null ? 0 : members.Current.Version,
            ListProblem = ListProblem() ?? "",
            Members = { members.Current.All.Select(m => Field.Of(m.Id)) },
        };

    /// <summary>Within one version, a server that has left never returns. A lower version may precede this server's joining.</summary>
    private bool IsDroppedBy(ServerView[] views)
    {
        ulong newest = views.Max(v => v.Version);
        bool isNews = newest > Math.Max(_listedIn, _removal.Version);
        if (isNews && views.Any(view => view.Version == newest && !view.Members.Contains(Field.Of(_self))))
        {
            _removal.Store(newest);
        }

        return _removal.Version > _listedIn;
    }

    /// <summary>The servers of a view's configuration; none if that is malformed.</summary>
    private static Peer[] ServersIn(ServerView view) =>
        Readable(() => ServerLists.ServersOf(Configurations.FromWire(view.Configuration))) ?? [];

    private static bool HaveSameIds(IEnumerable<Peer> first, IEnumerable<Peer> second)
    {
        var ids = first.Select(m => m.Id).ToHashSet();
        return ids.SetEquals(second.Select(m => m.Id));
    }

    private static (NodeId, string, Uri) Addressed(Peer server) => (server.Id, server.Name, server.Address);

    /// <summary>The version that removed this server, or 0. It is stored, because no peer repeats it after a restart.</summary>
    private sealed class Removal(string path)
    {
        public ulong Version { get; private set; } =
            File.Exists(path) && ulong.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out ulong version) ? version : 0;

        public void Store(ulong version) => DurableFile.Write(path, file => file.Write(Encoding.ASCII.GetBytes($"{Version = version}\n")));
    }

    private static T? Readable<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    private string? AnyListProblem()
    {
        if (ListProblem() is { } own)
        {
            return own;
        }

        var reached = Others.Peers.Where(peer => Others.Reaches(peer.Id));
        var problems = reached.Select(peer => Others.ViewOf(peer.Id)?.ListProblem);
        return problems.FirstOrDefault(problem => problem?.Length > 0);
    }

    /// <summary>The reason that this server's own list is ignored, or null.</summary>
    private string? ListProblem()
    {
        var current = members.Current;
        string name = settings.Self!.Name;
        if (_listError is not null)
        {
            return $"The new server list of {name} is ignored: {_listError}";
        }

        bool differs = !HaveSameIds(_listed.Members, current.Wanted);
        return differs && _listed.Version == current.Version
            ? $"The server list of {name} has other members than the cluster, but the same version, {current.Version}, so it is ignored. "
                + $"To change the servers, make the list with `demofl keys peers --version {current.Version + 1}`."
            : null;
    }

    private void Reload()
    {
        try
        {
            var read = settings.Newest?.Invoke() ?? _listed;
            if (!ReferenceEquals(read, _listed) && read.Errors() is [var error, ..])
            {
                throw new InvalidDataException(error);
            }

            if (read.Run != _listed.Run)
            {
                throw new InvalidDataException($"it names the cluster '{read.Run}', and this is '{_listed.Run}'.");
            }

            _listed = read;
            _listError = null;
            _listedIn = read.Members.Any(m => m.Id == _self) ? Math.Max(_listedIn, read.Version) : _listedIn;
        }
        catch (InvalidDataException e)
        {
            _listError = e.Message;
        }
    }

    private void Show(Configuration? committed)
    {
        var before = _shown;
        var founders = origin.Founders;
        if (before is var (configuration, list) && ReferenceEquals(configuration, committed) && ReferenceEquals(list, founders))
        {
            return;
        }

        var previous = members.Current;
        members.Current = committed is null ? CommittedServers.Of(founders) : CommittedServers.Of(committed);
        _shown = (committed, founders);
        members.Learn(founders.Members);
        if (!HaveSameIds(previous.Voters, members.Current.Voters))
        {
            observer.On(new ClusterEvent.Members([.. members.Current.Voters.Select(m => m.Name)]));
        }
    }

    /// <summary>An address in this server's own list wins, because addresses may differ from place to place.</summary>
    private void Connect(Peer[] servers)
    {
        var others = servers.DistinctBy(m => m.Id).Where(m => m.Id != _self);
        Peer[] peers = [.. others.Select(AsListedHere)];
        members.Learn(peers);
        host.Change(peers);

        Peer AsListedHere(Peer server) => _listed.Members.FirstOrDefault(own => own.Id == server.Id) ?? server;
    }

    /// <summary>The newest list above a version, or null. With a signed roster, a server takes no plain list from its peers.</summary>
    private PeerList? Newest(ServerView[] views, ulong above)
    {
        var newest = _listed.Version > above ? _listed : null;
        if (settings.FollowsRoster)
        {
            return newest;
        }

        foreach (var view in views)
        {
            if (view.Listed is not { } offered || offered.Version <= above || offered.Name != _listed.Run)
            {
                continue;
            }

            var list = Readable(() => ServerLists.FromWire(offered));
            if (list?.Errors() is [] && (newest is null || list.Version > newest.Version))
            {
                newest = list;
            }
        }

        return newest;
    }
}
