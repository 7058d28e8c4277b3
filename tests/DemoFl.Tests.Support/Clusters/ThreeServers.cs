using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;
using Microsoft.Extensions.Logging;

namespace DemoFl.Tests;

/// <summary>An in-process cluster of servers s1 to s3. Disposal fails the test if any error was logged.</summary>
internal sealed class ThreeServers : IAsyncDisposable
{
    /// <summary>Long enough to avoid false failure detection on a busy machine.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(500);

    private readonly TemporaryFolder _place = new();
    private readonly ReservedPorts _ports = new(3);
    private readonly LogBook _book = new(LogLevel.Error);
    private readonly IdentityKey[] _keys = [IdentityKey.Create(), IdentityKey.Create(), IdentityKey.Create()];
    private readonly ClusterLog _log = new();
    private readonly Dictionary<string, ClusterServer> _running = [];
    private readonly Dictionary<string, ClusterSettings> _settings = [];

    private ThreeServers() { }

    /// <summary>The running servers by name.</summary>
    public IReadOnlyDictionary<string, ClusterServer> Running => _running;

    /// <summary>Starts them, with pages, and waits until one coordinates.</summary>
    public static async Task<ThreeServers> StartAsync(Job job)
    {
        var servers = new ThreeServers();
        await servers.ListenAsync(job);
        await servers.CoordinatorAsync();
        return servers;
    }

    /// <summary>The name of the most recently elected coordinator.</summary>
    public async Task<string> CoordinatorAsync()
    {
        await _log.Cluster.WhenAsync<ClusterEvent.Follows>(f => f.IsSelf);
        return _log.Cluster.All.OfType<ClusterEvent.Follows>().Last(f => f.IsSelf).Coordinator;
    }

    /// <summary>Stops a server abruptly.</summary>
    public async Task EndAsync(string name)
    {
        _running.Remove(name, out var server);
        await server!.DisposeAsync();
    }

    /// <summary>Stops a server abruptly, and starts it on the same folder.</summary>
    public async Task RestartAsync(string name, Job job, TimeSpan heartbeat)
    {
        await EndAsync(name);
        var resuming = _settings[name].Server with { Resume = true };
        var settings = _settings[name] with { Server = resuming, Heartbeat = heartbeat };
        _running[name] = await ClusterServer.StartAsync(settings, job, _log, _book.Configure, PatientClock.Shared);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string name in _running.Keys.ToArray())
        {
            await EndAsync(name);
        }

        Array.ForEach(_keys, k => k.Dispose());
        _ports.Dispose();
        _place.Dispose();
        _book.Dispose();
        Assert.Empty(_book.Errors);
    }

    private sealed class ClusterLog : RunLog, IClusterObserver
    {
        public EventLog<ClusterEvent> Cluster { get; } = new();

        public void On(ClusterEvent happened) => Cluster.Add(happened);
    }

    private async Task ListenAsync(Job job)
    {
        int[] ports = [_ports[0], _ports[1], _ports[2]];
        if (!OperatingSystem.IsLinux())
        {
            // Only Linux lets a server listen on a port that is still reserved.
            _ports.Dispose();
        }

        var list = new PeerList(
            "test",
            [.. _keys.Select((key, i) => new Peer($"s{i + 1}", new Uri($"https://127.0.0.1:{ports[i]}"), key.PublicKey))]
        );
        for (int i = 0; i < ports.Length; i++)
        {
            string name = list.Members[i].Name;
            var serving = new ServerSettings
            {
                Key = _keys[i],
                Name = name,
                Trust = new FirstUseTrust(),
                Folder = _place[name],
                HttpPort = 0,
            };
            _settings[name] = new ClusterSettings
            {
                Server = serving,
                Servers = list,
                Heartbeat = Heartbeat,
            };
            _running[name] = await ClusterServer.StartAsync(_settings[name], job, _log, _book.Configure, PatientClock.Shared);
        }
    }
}
