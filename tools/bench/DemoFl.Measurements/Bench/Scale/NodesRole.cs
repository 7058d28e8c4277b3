using System.Text.Json;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.Measurements.Federations;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>A process of real nodes, each trusting whom it meets.</summary>
internal sealed class NodesRole : IWorkerRole
{
    private const int Strangers = 64;

    private readonly List<IdentityKey> _keys = [];
    private readonly List<ServerConnection> _connections = [];
    private CancellationTokenSource _stop = new();
    private Task[] _nodes = [];
    private SemaphoreSlim? _door;

    /// <param name="Server">Which server to join.</param>
    /// <param name="Count">How many nodes.</param>
    /// <param name="CanLead">Whether they may lead.</param>
    /// <param name="PerConnection">How many share their connections, as nodes of one program do.</param>
    public sealed record Crowd(Uri Server, int Count, bool CanLead, int PerConnection)
    {
        /// <summary>Whether they send updates; else their training never ends.</summary>
        public bool TakesPart { get; init; }
    }

    public Task<object>? Answer(string question, JsonElement about) => question switch
    {
        "gather" => Gather(about.Deserialize<int>()),
        "join" => Join(about.Deserialize<Crowd>()!),
        "leave" => LeaveAsync(),
        "watch" => ServerRole.WatchAsync(),
        "peak" => Task.FromResult<object>(Machine.PeakMemory),
        _ => null,
    };

    public async ValueTask DisposeAsync()
    {
        await LeaveAsync();
        _stop.Dispose();
        _keys.ForEach(k => k.Dispose());
    }

    /// <summary>Nodes have their identities before they join.</summary>
    private Task<object> Gather(int count)
    {
        while (_keys.Count < count) _keys.Add(IdentityKey.Create());
        return Task.FromResult<object>(true);
    }

    private Task<object> Join(Crowd crowd)
    {
        // A few at a time, as the server has a limit on strangers of one address; a node asks its trainer about the job as soon as it is no stranger.
        var door = _door = new SemaphoreSlim(Strangers);
        for (int i = 0; i < crowd.Count; i += crowd.PerConnection) _connections.Add(new ServerConnection(crowd.Server, tlsAuthority: null));
        _nodes = [.. Enumerable.Range(0, crowd.Count).Select(i => Task.Run(() => RunAsync(crowd, i, door, _stop.Token)))];
        return Task.FromResult<object>(true);
    }

    private async Task RunAsync(Crowd crowd, int index, SemaphoreSlim door, CancellationToken cancellation)
    {
        var trainer = new IdleTrainer(crowd.TakesPart ? default : Timeout.InfiniteTimeSpan) { Asked = () => door.Release() };
        var options = LocalFederation.NodeOf(crowd.Server, $"{(crowd.CanLead ? "leader" : "party")}-{index}", _keys[index], trainer) with
        {
            CanLead = crowd.CanLead, Patience = LocalFederation.Patience, Policy = new NodePolicy(MinLeaders: 1, AllowPlain: true),
        };
        try
        {
            await door.WaitAsync(cancellation);
            await using var memories = new Node.RunMemories();
            var node = new Node.Node(options, _connections[index / crowd.PerConnection], new Watch(), NullLogger<Node.Node>.Instance);
            await node.RunAsync(memories, cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Asked to leave.
        }
    }

    private async Task<object> LeaveAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes);
        _connections.ForEach(c => c.Dispose());
        _connections.Clear();
        _stop.Dispose();
        _door?.Dispose();
        (_stop, _nodes) = (new CancellationTokenSource(), []);
        return true;
    }
}
