using System.Text.Json;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Measurements.Bench.Relaying;
using DemoFl.Measurements.Bench.Streams;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.Measurements.Federations;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>The server's process: one federation at a time, or a bare server, and what this process holds.</summary>
internal sealed class ServerRole : IWorkerRole
{
    private readonly string _folder = Directory.CreateTempSubdirectory("demofl-scale-").FullName;
    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly ServerSignals _signals = new();
    private readonly List<double> _rounds = [];
    private int _federations;
    private TrafficCount _traffic;
    private TaskCompletionSource<long> _keys = new();
    private IAsyncDisposable? _server;

    /// <param name="Seconds">What the last rounds took, as far back as every node was summed.</param>
    /// <param name="Last">The bytes of the last round.</param>
    public sealed record Rounds(double[] Seconds, TrafficCount Last);

    public Task<object>? Answer(string question, JsonElement about) => question switch
    {
        "open" => OpenAsync(about.Deserialize<FederationOrder>()!),
        "bare" => OpenBareAsync(BareServer.StartAsync()),
        "twin" => OpenBareAsync(BareServer.StartTwinAsync()),
        "tcp" => OpenTcp(),
        "settle" => Task.FromResult<object>(Machine.SettledMemory()),
        "watch" => WatchAsync(),
        "cpu" => Task.FromResult<object>(Environment.CpuUsage.TotalTime.TotalSeconds),
        "peak" => Task.FromResult<object>(Machine.PeakMemory),
        "keys" => KeysAsync(),
        "beats" => Task.FromResult<object>(_signals.TakeBeats()),
        "rounds" => Task.FromResult<object>(new Rounds([.. _rounds], _traffic)),
        "end" => EndAsync(),
        "close" => CloseAsync(),
        _ => null,
    };

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _signals.Dispose();
        _key.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<object> OpenAsync(FederationOrder order)
    {
        _rounds.Clear();
        _keys = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        var parameters = new ParameterLayout([new TensorShape("w", [order.Dimension])]);
        var rules = LocalFederation.RulesOf(order.Nodes, order.Rounds, TrainingPlan.ExternalModel, order.Dimension) with
        {
            Leaders = order.Leaders, Layout = order.Layout, ElectionWindow = TimeSpan.Zero, Fraction = order.Fraction, KMin = Math.Min(3, order.Nodes),

            // Nobody is lost because all nodes share one machine.
            Care = new LeaderCare(TimeSpan.FromMilliseconds(order.BeatMs), MissedBeats: 100),
        };
        var settings = new ServerSettings
        {
            Key = _key, Trust = new FirstUseTrust(), Folder = Path.Combine(_folder, $"run-{++_federations}"), VectorMemoryBudget = order.VectorMemory,
        };
        var watch = new Watch
        {
            Happened = happened =>
            {
                if (happened is CoordinatorEvent.KeysReady) _keys.TrySetResult(_signals.TrafficBytes());
                if (happened is not CoordinatorEvent.Committed committed) return;
                _rounds.Add(committed.Took.TotalSeconds);
                if (committed.Intersection != order.Nodes) _rounds.Clear();
            },
            Reported = report => _traffic = report.Traffic,
        };
        var server = await Server.StartAsync(settings, new Job("scale", parameters, new float[order.Dimension], rules), watch, _ => { });
        _server = server;
        return server.Address;
    }

    private async Task<object> OpenBareAsync(Task<BareServer> starting)
    {
        var server = await starting;
        _server = server;
        return server.Address;
    }

    private Task<object> OpenTcp()
    {
        var copy = new TcpCopy();
        _server = copy;
        return Task.FromResult<object>(copy.Address);
    }

    internal static Task<object> WatchAsync()
    {
        long held = Machine.SettledMemory();
        Machine.ForgetPeak();
        return Task.FromResult<object>(held);
    }

    private async Task<object> KeysAsync() => await _keys.Task;

    private async Task<object> EndAsync()
    {
        var (succeeded, reason) = await ((Server)_server!).Completion;
        return succeeded ? true : throw new InvalidOperationException($"The run failed: {reason}");
    }

    private async Task<object> CloseAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        _server = null;
        return true;
    }
}
