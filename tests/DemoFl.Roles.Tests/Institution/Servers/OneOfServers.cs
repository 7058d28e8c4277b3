using DemoFl.Relay;
using DemoFl.Relay.Cluster;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>One server of a test cluster, across restarts.</summary>
internal sealed class OneOfServers(
    Func<OneOfServers, ClusterSettings> settings,
    Func<ClusterSettings, IClusterObserver, Task<ClusterServer>> start
) : IClusterObserver, IAsyncDisposable
{
    private ClusterServer? _server;

    public EventLog<ClusterEvent> Events { get; } = new();

    public EventLog<CoordinatorEvent> Coordinated { get; } = new();

    /// <summary>The address for nodes; stable across restarts.</summary>
    public Uri? Address { get; private set; }

    public ClusterServer Server => _server!;

    public bool IsUp => _server is not null;

    /// <summary>Called synchronously from the coordinator's loop.</summary>
    public Action<CoordinatorEvent>? Meanwhile { get; set; }

    public string Folder => settings(this).Server.Folder;

    /// <summary>Starts the server and returns its cluster port.</summary>
    public async Task<int> StartAsync()
    {
        _server = await start(settings(this), this);
        Address = _server.Address;
        return _server.ClusterAddress.Port;
    }

    /// <summary>Stops the server abruptly, like a crash.</summary>
    public async Task StopAsync()
    {
        if (_server is { } server)
        {
            _server = null;
            await server.DisposeAsync();
        }
    }

    public Task<ClusterEvent.RoundAgreed> AgreesOnAsync(ulong round) =>
        Events.WhenAsync<ClusterEvent.RoundAgreed>(e => e.Round.Value >= round);

    public void On(ClusterEvent happened) => Events.Add(happened);

    public void On(CoordinatorEvent happened)
    {
        Coordinated.Add(happened);
        Meanwhile?.Invoke(happened);
    }

    public void On(RoundReport report) { }

    public async ValueTask DisposeAsync() => await StopAsync();
}
