using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Mesh.Links;
using DemoFl.Node.Connections;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Members;

/// <summary>Hosts a peer independently of any run: outgoing connections to the other peers, and a listener for theirs.</summary>
internal sealed class PeerHost : IAsyncDisposable
{
    /// <summary>The time after a start or a change in which a cluster's servers come to list the same peers.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(30);

    private readonly PeerPlace _place;
    private readonly Greeting _greeting;
    private readonly ILoggerFactory _loggers;
    private readonly OwnCertificate _certificate;
    private readonly PinnedKeys _keys;
    private Listener? _listener;
    private long _changed = TimeProvider.System.GetTimestamp();

    /// <param name="place">This peer's identity and endpoint.</param>
    /// <param name="greeting">The handshake values that all peers must share.</param>
    /// <param name="reaches">Optional callback that receives the names of the reachable peers.</param>
    /// <param name="loggers">The logger factory; disposed with this host.</param>
    public PeerHost(PeerPlace place, Greeting greeting, Action<IReadOnlyList<string>>? reaches, ILoggerFactory loggers)
    {
        _place = place;
        _greeting = greeting;
        _loggers = loggers;
        Self = place.Peers.Members.First(m => m.PublicKey.Span.SequenceEqual(place.Key.PublicKey.Span));
        _certificate = new OwnCertificate(place.Key.CertifySelf(Self.Name, TimeProvider.System.GetUtcNow()));
        _keys = new PinnedKeys(place.Peers.Members.Select(m => m.PublicKey));
        var peers = place.Peers.Members.Where(m => m != Self);
        var patience = 2 * PeerLink.MissedBeats * place.Heartbeat;
        Others = new PeerNetwork(
            Self.Id,
            peers,
            Link,
            reached => reaches?.Invoke(NamesOf(reached)),
            new NodeMailbox(),
            patience,
            place.Clock
        );
    }

    /// <summary>This institution.</summary>
    public Peer Self { get; }

    /// <summary>Connections to the other peers.</summary>
    public PeerNetwork Others { get; }

    /// <summary>The listener for the other peers.</summary>
    public Listener Listener => _listener!;

    /// <summary>Supplies the greeting, where that can change; set before the links start.</summary>
    internal Func<Greeting>? Greet { get; set; }

    /// <inheritdoc cref="ServerSettings.IsClusterPort"/>
    internal bool IsClusterPort { get; init; }

    /// <summary>Calls and admits these peers from now on, and no others.</summary>
    internal void Change(IReadOnlyList<Peer> others)
    {
        var wanted = others.Select(peer => (peer.Id, peer.Address));
        var linked = Others.Peers.Select(peer => (peer.Id, peer.Address));
        if (!wanted.SequenceEqual(linked))
        {
            Volatile.Write(ref _changed, TimeProvider.System.GetTimestamp());
            Others.Change(others);
            _keys.Replace(others.Append(Self).Select(p => p.PublicKey));
        }
    }

    /// <summary>Begins to listen.</summary>
    /// <param name="serve">Creates the service that peers call.</param>
    /// <param name="logging">Configures logging.</param>
    /// <exception cref="IOException">The port cannot be used.</exception>
    public async Task ListenAsync<T>(Func<PinnedKeys, Greeting, T> serve, Action<ILoggingBuilder> logging)
        where T : PeerService
    {
        var settings = new ServerSettings
        {
            Address = _place.Address,
            Port = _place.Port,
            HttpPort = _place.HttpPort,
            Chain = _certificate,
            ClientKeys = _keys,
            Key = _place.Key,
            Name = Self.Name,
            Trust = new RosterTrust(_place.Peers.Roster),
            Folder = _place.Folder,
            IsClusterPort = IsClusterPort,
            ArePeersChanging = () => IsClusterPort && TimeProvider.System.GetElapsedTime(Volatile.Read(ref _changed)) < SettlingTime,
        };
        var service = serve(_keys, _greeting);
        string auditPath = Path.Combine(_place.Folder, RunFiles.Audit);
        _listener = await Listener.StartAsync(
            settings,
            auditPath,
            logging,
            TimeProvider.System,
            services => services.AddSingleton(service),
            web => web.MapGrpcService<T>()
        );
    }

    /// <summary>Makes readiness probes fail from now on.</summary>
    public void EndReadiness() => _listener?.EndReadiness();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Others.DisposeAsync();
        if (_listener is not null)
        {
            await _listener.DisposeAsync();
        }

        _certificate.Dispose();
        _loggers.Dispose();
    }

    private IReadOnlyList<string> NamesOf(IReadOnlyList<NodeId> ids)
    {
        var peers = Others.Peers.Where(peer => ids.Contains(peer.Id));
        return [.. peers.Select(peer => peer.Name).Order(StringComparer.Ordinal)];
    }

    private PeerLink Link(Peer peer, Func<Standing> standing, Action<PeerLink> changed)
    {
        var connection = new ServerConnection(peer.Address, peer.PublicKey, _certificate.Certificate) { Proxy = _place.Proxy };
        var logger = _loggers.CreateLogger<PeerLink>();
        return new PeerLink(peer, connection, _greeting, standing, changed, _place.Heartbeat, _place.Clock, logger)
        {
            Greet = () => Greet?.Invoke() ?? _greeting,
        };
    }
}
